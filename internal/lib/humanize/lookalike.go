package humanize

import (
	"fmt"
	"unicode"
)

// Lookalike returns a name for r and advice on fixing it, if r is a character that often gets into
// pasted text and is hard to see in an editor, such as a no-break space. For other characters both
// results are empty (IN-1).
func Lookalike(r rune) (name, remedy string) {
	switch {
	case r == '\u00A0', r == '\u202F':
		name, remedy = "a no-break space", "type a plain space"
	case r != ' ' && unicode.Is(unicode.Zs, r):
		name, remedy = "a typographic space", "type a plain space"
	case r >= '‘' && r <= '‟':
		name, remedy = "a curly quote", `type a straight one: "`
	case r == '\uFEFF':
		name, remedy = "a byte order mark", "remove it"
	case unicode.Is(unicode.Cf, r):
		name, remedy = "an invisible character", "remove it"
	default:
		return "", ""
	}
	return fmt.Sprintf("%s (%U)", name, r), remedy
}
