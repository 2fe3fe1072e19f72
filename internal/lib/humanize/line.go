package humanize

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// OneLine collapses the white space of a text and removes its hidden characters. If the result is
// longer than size bytes, it is cut, and gets an ellipsis.
func OneLine(text string, size int) string {
	text = strings.Join(strings.Fields(inbox.Strip(text)), " ")
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, size) + "…"
}

const maxEndingLines = 8

// Ending returns the end of a text, without hidden characters. If the text is longer than size bytes or
// maxEndingLines, its beginning gives way to an ellipsis. The rest then starts with a line, a sentence or a
// word, if that loses less than half of it.
func Ending(text string, size int) string {
	text = strings.TrimSpace(inbox.Strip(text))
	if lines := strings.Split(text, "\n"); len(lines) > maxEndingLines {
		text = "… " + strings.TrimSpace(strings.Join(lines[len(lines)-maxEndingLines:], "\n"))
	}
	if len(text) <= size {
		return text
	}
	text = strings.ToValidUTF8(text[len(text)-size:], "")
	for _, boundary := range []string{"\n", ". ", " "} {
		if lost, rest, found := strings.Cut(text, boundary); found && len(lost) < len(rest) {
			return "… " + strings.TrimSpace(rest)
		}
	}
	return "…" + text
}
