package humanize

import (
	"bufio"
	"io"
	"strings"
)

// indentedLevels is how many levels of nesting are indented. Without a limit, the indentation could
// make a deep value a thousand times as large.
const indentedLevels = 32

// WriteJSON writes value, which must be valid JSON, indented by two spaces for each level. Anything
// nested more than 32 levels deep stays on one line. Its use of memory does not depend on the value
// (IN-2).
func WriteJSON(w io.Writer, value []byte) error {
	out := bufio.NewWriter(w)
	margin := "\n" + strings.Repeat("  ", indentedLevels)
	depth, last := 0, byte(0)
	for len(value) > 0 {
		token := value[:tokenLength(value)]
		value = value[len(token):]
		c := token[0]
		if c <= ' ' {
			continue
		}

		opened := last == '[' || last == '{'
		closes := c == ']' || c == '}'
		indented := depth <= indentedLevels
		if closes {
			depth--
		}
		switch {
		case !indented:
		case last == ',', opened != closes: // an empty array or object stays on one line
			_, _ = out.WriteString(margin[:1+2*depth]) // Flush returns the first error
		case last == ':':
			_ = out.WriteByte(' ')
		}
		_, _ = out.Write(token)
		last = c
		if c == '[' || c == '{' {
			depth++
		}
	}
	return out.Flush()
}

// tokenLength returns the length of the JSON string at the start of value, or 1 if value starts
// with any other byte.
func tokenLength(value []byte) int {
	if value[0] != '"' {
		return 1
	}
	end := 1
	for ; value[end] != '"'; end++ {
		if value[end] == '\\' {
			end++
		}
	}
	return end + 1
}
