package cli

import (
	"regexp"
	"strings"
)

// WrapForeign is WrapAfter for a text that others wrote. It also breaks the words that are longer than a line, because the
// terminal would continue them in its first column, where they could pass for a new entry. Links stay whole (LOG-6.3).
func (size Size) WrapForeign(head, indent, text string) string {
	const widestCharacter = 2
	room := size.Columns - len(indent)
	if room < widestCharacter {
		return size.WrapAfter(head, indent, text)
	}

	var pieces []string
	for word := range strings.FieldsSeq(text) {
		if mostCellsOf(word) <= room || isLink(word) {
			pieces = append(pieces, word)
		} else {
			pieces = append(pieces, breakWord(word, room)...)
		}
	}
	return size.fill(head, indent, pieces, mostCellsOf)
}

// isLink reports whether a word is a URL or a path with neither a blank nor a time of day, so that no part of it looks like
// an entry.
func isLink(word string) bool {
	return regexp.MustCompile(`^["(]*(https?://[\w.-]+(:\d+)?)?/[!-9;-~]*$`).MatchString(word)
}

// breakWord cuts a word into pieces of at most room columns.
func breakWord(word string, room int) (pieces []string) {
	start, used := 0, 0
	for i, r := range word {
		cells := mostCellsOf(string(r))
		if used+cells > room {
			pieces = append(pieces, word[start:i])
			start, used = i, 0
		}
		used += cells
	}
	return append(pieces, word[start:])
}
