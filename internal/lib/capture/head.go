package capture

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// maxHeadBytes is how much of its text a Head shows.
const maxHeadBytes = 4096

// Head is a writer that keeps the beginning of its text, where most programs name a mistake.
type Head struct {
	kept    []byte
	limit   int // enough to hold the whole of any secret that overlaps the first maxHeadBytes, and to notice a cut
	secrets [][]byte
}

// NewHead returns the writer for a program that inherits the environment of this process.
func NewHead() *Head {
	secrets, longest := secretValues()
	return &Head{limit: maxHeadBytes + longest + 1, secrets: secrets}
}

func (h *Head) Write(p []byte) (int, error) {
	h.kept = append(h.kept, p[:min(len(p), h.limit-len(h.kept))]...)
	return len(p), nil
}

// Lines returns the escaped lines that are not blank. If they contain a secret, it returns a placeholder instead.
func (h *Head) Lines() (lines []string) {
	if showsSecret(h.kept, h.secrets) {
		return []string{withheld}
	}
	text := strings.ToValidUTF8(string(h.kept[:min(len(h.kept), maxHeadBytes)]), "\uFFFD")
	for line := range strings.Lines(strings.NewReplacer("\r", "\n", "\t", "    ").Replace(text)) {
		if line = strings.TrimRight(line, " \n"); line != "" {
			lines = append(lines, domain.Escape(line))
		}
	}
	if len(h.kept) > maxHeadBytes {
		lines = append(lines, "(the rest is left out)")
	}
	return lines
}

// withheld takes the place of a text that shows a secret.
const withheld = "(its error text shows a secret and is withheld)"
