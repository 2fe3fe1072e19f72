package forges

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// saidError is an error with what a server or a tool has said about it. Its text lacks those words, because the text
// ends up in mail to agents.
type saidError struct {
	err            error
	speaker, words string
}

func (e saidError) Error() string { return e.err.Error() }
func (e saidError) Unwrap() error { return e.err }

// WithWords attaches a message from a server or tool to an error. Only [TextForPerson] shows that message. Because
// users paste it into bug reports, any word long enough to be a token is redacted (WATCH-5.9).
func WithWords(err error, speaker, words string) error {
	const maxBytes = 400
	words = regexp.MustCompile(`[\w-]{26,}`).ReplaceAllString(strings.Join(strings.Fields(words), " "), "***")
	if words == "" {
		return err
	}
	return saidError{err, speaker, domain.Truncate(words, maxBytes)}
}

// TextForPerson returns the text of an error, followed by any message attached by [WithWords].
func TextForPerson(err error) string {
	if said, ok := errors.AsType[saidError](err); ok {
		return fmt.Sprintf("%v (%s says: %q)", err, said.speaker, said.words)
	}
	return err.Error()
}
