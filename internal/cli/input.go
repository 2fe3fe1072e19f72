package cli

import (
	"io"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// NoteTyping is Note if a person has to type the input.
func (env *Env) NoteTyping(what string) {
	if IsTerminal(env.Stdin) {
		env.Note("%s", what)
	}
}

// ReadInput reads standard input to its end. If it is longer than most bytes, the result
// has one byte more. What names it in messages, such as "the text".
func (env *Env) ReadInput(what string, most int) ([]byte, error) {
	env.NoteTyping("waiting for " + what + " from the terminal; end it with Ctrl-D")
	text, err := io.ReadAll(io.LimitReader(env.Stdin, int64(most)+1))
	if err != nil {
		return nil, &domain.Error{Code: domain.IO, Text: "standard input cannot be read", Err: err, Remedy: "give " + what + " as an argument"}
	}
	return text, nil
}

// ReadText is ReadInput for a text. It leaves out a byte order mark and the last line break (IN-1).
// The result is longer than most bytes if the text is.
func (env *Env) ReadText(what string, most int) (string, error) {
	read, err := env.ReadInput(what, most+len("\uFEFF\r\n"))
	if err != nil {
		return "", err
	}
	text := strings.TrimSuffix(string(domain.TrimBOM(read)), "\n")
	return strings.TrimSuffix(text, "\r"), domain.CheckEncoding(what, read)
}
