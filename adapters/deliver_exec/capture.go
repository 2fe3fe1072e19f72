package deliverexec

import (
	"bytes"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// maxQuote is how many bytes of a program's standard error are quoted in an error. It keeps the
// whole error below outbox.MaxErrorBytes.
const maxQuote = 768

// headBuffer is a writer that keeps the first limit bytes, and one more to show that the limit was
// exceeded.
type headBuffer struct {
	kept  []byte
	limit int
}

func (h *headBuffer) Write(p []byte) (int, error) {
	h.kept = append(h.kept, p[:min(len(p), h.limit+1-len(h.kept))]...)
	return len(p), nil
}

// tailBuffer is a writer that keeps the last limit bytes.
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

// secretValues returns the values of the environment variables that look like secrets, and the
// length of the longest. An error must not show them, but a shell that traces its commands would
// print them. Short values are left out, because they would match ordinary words.
func secretValues() (values [][]byte, longest int) {
	const shortest = 6
	for _, setting := range os.Environ() {
		name, value, _ := strings.Cut(setting, "=")
		if !isSecretName(strings.ToUpper(name)) || len(value) < shortest {
			continue
		}
		values = append(values, []byte(value))
		longest = max(longest, len(value))
	}
	return values, longest
}

// isSecretName reports whether the name of a variable, in upper case, suggests a secret.
func isSecretName(name string) bool {
	for _, word := range []string{"TOKEN", "SECRET", "PASS", "KEY", "CREDENTIAL", "AUTH"} {
		if strings.Contains(name, word) {
			return true
		}
	}
	return false
}

// quoteStderr turns kept, the end of a program's standard error, into one line of at most maxQuote
// bytes. If kept contains a secret, it returns a placeholder instead. Kept must include enough
// earlier output to hold the whole of any secret that overlaps the last maxQuote bytes.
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
