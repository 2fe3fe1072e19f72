package domain

import "strings"

// StripANSI removes terminal escape sequences from text: colors, cursor movements, titles and link targets. If a
// sequence is still unfinished at the end of its line, only its escape character is removed, so that no ordinary text
// is lost with it (PULL-16).
func StripANSI(text string) string {
	before, rest, found := strings.Cut(text, "\x1b")
	if !found {
		return text
	}
	var b strings.Builder
	b.Grow(len(text))
	for found {
		b.WriteString(before)
		before, rest, found = strings.Cut(afterSequence(rest), "\x1b")
	}
	b.WriteString(before)
	return b.String()
}

// afterSequence returns the rest of text after an ECMA-48 escape sequence. text begins just after
// the escape character. If the sequence is unknown or incomplete, text is returned unchanged.
func afterSequence(text string) string {
	if len(text) == 0 {
		return text
	}

	rest := text[1:]
	switch text[0] {
	case '[': // CSI: parameters and a final byte
		rest = strings.TrimLeft(rest, "0123456789:;<=>?")
		if rest != "" && rest[0] >= '@' && rest[0] <= '~' {
			return rest[1:]
		}
	case ']', 'P', '_': // OSC, DCS or APC: a string with a terminator
		end := max(strings.IndexAny(rest, "\a\x1b\n"), 0)
		for _, terminator := range []string{"\a", "\x1b\\"} {
			if after, ok := strings.CutPrefix(rest[end:], terminator); ok {
				return after
			}
		}
	case '(', ')': // a character set, as tput sgr0 chooses it
		if rest != "" && rest[0] >= '0' && rest[0] <= 'Z' {
			return rest[1:]
		}
	case '7', '8', '=', '>', 'M', 'c': // cursor, keypad and reset
		return rest
	}
	return text
}
