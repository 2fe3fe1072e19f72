// Package capture keeps a part of a program's output, for an error or a note that shows no secret.
package capture

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// MaxQuote is how many bytes of a program's standard error are quoted in an error. It keeps the
// whole error below outbox.MaxErrorBytes.
const MaxQuote = 768

// maxLoginBytes is how long the user and the password of an address may be, and still be found if an excerpt begins in them.
const maxLoginBytes = 256

// Tail is a writer that keeps the end of its text.
type Tail struct {
	kept          []byte   // the last MaxQuote bytes, and the whole of any secret or login that overlaps them
	secrets       [][]byte // values that an error must not show
	longestSecret int
}

// NewTail returns the writer for a program that inherits the environment of this process.
func NewTail() *Tail {
	secrets, longest := secretValues()
	return &Tail{secrets: secrets, longestSecret: longest}
}

func (t *Tail) Write(p []byte) (int, error) {
	limit := MaxQuote + max(t.longestSecret, maxLoginBytes)
	t.kept = append(t.kept, p[max(0, len(p)-limit):]...)
	if extra := len(t.kept) - limit; extra > 0 {
		t.kept = append(t.kept[:0], t.kept[extra:]...)
	}
	return len(p), nil
}

// Quote returns the end of the text as one line of at most MaxQuote bytes. If that end contains a secret, it
// returns a placeholder instead.
func (t *Tail) Quote() string { return t.quote(t.kept) }

// LastLine is like Quote, but returns only the last line that is not blank.
func (t *Tail) LastLine() string {
	text := bytes.TrimSpace(t.kept)
	return t.quote(text[bytes.LastIndexAny(text, "\r\n")+1:])
}

// Text returns the last MaxQuote bytes without escape sequences and hidden characters. A carriage return ends a
// line. The text may show a secret: see Censor.
func (t *Tail) Text() string {
	text := domain.MaskPasswords(string(t.kept))[max(0, len(t.kept)-MaxQuote):]
	return inbox.Strip(strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n"))
}

// LastLines returns up to count lines from the end of Text. It leaves out blank ones.
func (t *Tail) LastLines(count int) []string {
	lines := slices.DeleteFunc(strings.Split(t.Text(), "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	return lines[max(0, len(lines)-count):]
}

// EndsInMidLine reports whether the last line lacks its newline.
func (t *Tail) EndsInMidLine() bool { return len(t.kept) > 0 && t.kept[len(t.kept)-1] != '\n' }

// Censor returns an excerpt of the output with its passwords masked, or a placeholder if it or the end of the
// output contains a secret.
func (t *Tail) Censor(excerpt string) string {
	if t.endShowsSecret() || showsSecret([]byte(t.Text()+"\n"+excerpt), t.secrets) { // colors may have divided it
		return "(the output shows a secret and is withheld)"
	}
	return domain.MaskPasswords(excerpt)
}

// endShowsSecret reports whether a secret may overlap the last MaxQuote bytes.
func (t *Tail) endShowsSecret() bool {
	return showsSecret(t.kept[max(0, len(t.kept)-MaxQuote-t.longestSecret):], t.secrets)
}

func showsSecret(text []byte, secrets [][]byte) bool {
	return slices.ContainsFunc(secrets, func(secret []byte) bool { return bytes.Contains(text, secret) })
}

// quote quotes the part at the end of what was kept.
func (t *Tail) quote(part []byte) string {
	if t.endShowsSecret() {
		return withheld
	}
	end := strings.TrimSpace(domain.MaskPasswords(string(part))[max(0, len(part)-MaxQuote):])
	text := domain.Escape(strings.ToValidUTF8(end, "\uFFFD"))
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
