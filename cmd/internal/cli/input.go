package cli

import (
	"io"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// NoteTyping prints a note if standard input is a terminal, so that a person knows to type.
func (env *Env) NoteTyping(what string) {
	if IsTerminal(env.Stdin) {
		env.Note("%s", what)
	}
}

// ReadInput reads standard input to its end. most is the limit in bytes. If the input is longer,
// ReadInput returns one byte more than the limit, so that the caller can detect this. what names
// the input in messages, as in "the text".
func (env *Env) ReadInput(what string, most int) ([]byte, error) {
	env.NoteTyping("waiting for " + what + " from the terminal; end it with Ctrl-D")
	text, err := io.ReadAll(io.LimitReader(env.Stdin, int64(most)+1))
	if err != nil {
		return nil, &domain.Error{
			Code:   domain.IO,
			Text:   "standard input cannot be read",
			Err:    err,
			Remedy: "give " + what + " as an argument",
		}
	}
	return text, nil
}

// ReadText is ReadInput for text. It removes a byte order mark and the final line break, and checks
// the encoding (IN-1). If the text exceeds the limit, the result also exceeds it, but may be
// incomplete.
func (env *Env) ReadText(what string, most int) (string, error) {
	read, err := env.ReadInput(what, most+len("\uFEFF\r\n"))
	if err != nil {
		return "", err
	}
	text := strings.TrimSuffix(string(domain.TrimBOM(read)), "\n")
	return strings.TrimSuffix(text, "\r"), domain.CheckEncoding(what, read)
}
