package win

import "strings"

// SplitCommand splits a command at its spaces. With allowQuotes, a word in double quotes may
// contain spaces. Only Windows allows that, so callers pass [Is].
func SplitCommand(text string, allowQuotes bool) (words []string) {
	for text = strings.TrimLeft(text, " "); text != ""; {
		word, rest, _ := strings.Cut(text, " ")
		if allowQuotes && text[0] == '"' {
			if inner, after, closed := strings.Cut(text[1:]+" ", `" `); closed {
				word, rest = inner, after
			}
		}
		words, text = append(words, word), strings.TrimLeft(rest, " ")
	}
	return words
}
