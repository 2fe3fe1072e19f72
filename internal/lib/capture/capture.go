// Package capture keeps the end of a program's standard error, for an error that shows no secret.
package capture

import (
	"bytes"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// MaxQuote is how many bytes of a program's standard error are quoted in an error. It keeps the
// whole error below outbox.MaxErrorBytes.
const MaxQuote = 768

// Stderr is a writer that keeps the end of its text.
type Stderr struct {
	kept    []byte
	limit   int      // enough to hold the whole of any secret that overlaps the last MaxQuote bytes
	secrets [][]byte // values that an error must not show
}

// NewStderr returns the writer for a program that inherits the environment of this process.
func NewStderr() *Stderr {
	secrets, longest := secretValues()
	return &Stderr{limit: MaxQuote + longest, secrets: secrets}
}

func (s *Stderr) Write(p []byte) (int, error) {
	s.kept = append(s.kept, p[max(0, len(p)-s.limit):]...)
	if extra := len(s.kept) - s.limit; extra > 0 {
		s.kept = append(s.kept[:0], s.kept[extra:]...)
	}
	return len(p), nil
}

// Quote returns the end of the text as one line of at most MaxQuote bytes. If that end contains a secret, it
// returns a placeholder instead.
func (s *Stderr) Quote() string { return s.quote(s.kept) }

// LastLine is like Quote, but returns only the last line that is not blank.
func (s *Stderr) LastLine() string {
	text := bytes.TrimSpace(s.kept)
	return s.quote(text[bytes.LastIndexAny(text, "\r\n")+1:])
}

// quote quotes the part at the end of what was kept.
func (s *Stderr) quote(part []byte) string {
	for _, value := range s.secrets {
		if bytes.Contains(s.kept, value) {
			return "(its error text shows a secret and is withheld)"
		}
	}
	part = bytes.TrimSpace(part[max(0, len(part)-MaxQuote):])
	text := domain.Escape(string(bytes.ToValidUTF8(part, []byte("\uFFFD"))))
	if start := len(text) - MaxQuote; start > 0 {
		for start < len(text) && !utf8.RuneStart(text[start]) {
			start++
		}
		text = text[start:]
	}
	return text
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
