package deliverexec

import (
	"bytes"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// maxQuote is how many bytes of a program's standard error are quoted in an error. The
// whole error is then shorter than outbox.MaxErrorBytes.
const maxQuote = 768

// headBuffer keeps the first bytes that are written to it, and one more to see if there were
// too many.
type headBuffer struct {
	kept  []byte
	limit int
}

func (h *headBuffer) Write(p []byte) (int, error) {
	h.kept = append(h.kept, p[:min(len(p), h.limit+1-len(h.kept))]...)
	return len(p), nil
}

// tailBuffer keeps the last bytes that are written to it.
type tailBuffer struct {
	kept  []byte
	limit int
}

func (t *tailBuffer) Write(p []byte) (int, error) {
	t.kept = append(t.kept, p[max(0, len(p)-t.limit):]...)
	if extra := len(t.kept) - t.limit; extra > 0 {
		t.kept = append(t.kept[:0], t.kept[extra:]...)
	}
	return len(p), nil
}

// secretValues returns the values in the environment that an error must not show. A shell
// that traces its commands would print them. Short values are ignored, because they
// would hide ordinary words.
func secretValues() (values [][]byte, longest int) {
	const shortest = 6
	for _, setting := range os.Environ() {
		name, value, _ := strings.Cut(setting, "=")
		if !isSecretName(strings.ToUpper(name)) || len(value) < shortest {
			continue
		}
		values, longest = append(values, []byte(value)), max(longest, len(value))
	}
	return values, longest
}

func isSecretName(name string) bool {
	for _, word := range []string{"TOKEN", "SECRET", "PASS", "KEY", "CREDENTIAL", "AUTH"} {
		if strings.Contains(name, word) {
			return true
		}
	}
	return false
}

// quoteStderr turns the end of a program's standard error into one line of at most maxQuote
// bytes for an error. Kept must be long enough to have every secret completely that
// overlaps these bytes.
func quoteStderr(kept []byte, secrets [][]byte) string {
	for _, value := range secrets {
		if bytes.Contains(kept, value) {
			return "(its error text shows a secret and is withheld)"
		}
	}
	kept = bytes.TrimSpace(kept[max(0, len(kept)-maxQuote):])
	text := domain.Escape(string(bytes.ToValidUTF8(kept, []byte("\uFFFD"))))
	if start := len(text) - maxQuote; start > 0 {
		for start < len(text) && !utf8.RuneStart(text[start]) {
			start++
		}
		text = text[start:]
	}
	return text
}
