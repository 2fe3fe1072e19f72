package inboxcmd

import (
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

// readTextPayload returns all of standard input as a JSON string, without its final line break.
func readTextPayload(env *cli.Env) ([]byte, error) {
	text, err := env.ReadText("the text", app.MaxPayloadBytes)
	switch {
	case domain.CodeOf(err) == domain.Invalid:
		return nil, newRefusedInputError(err)
	case err != nil:
		return nil, err
	case len(text) > app.MaxPayloadBytes:
		return nil, tooLongError("the text", 0)
	}
	return textPayload([]byte(text))
}

// noteIfFileName tells a person that a text is the name of a file, which jq would have read. Scripts get no note,
// because they often publish a job for each file.
func noteIfFileName(env *cli.Env, text string) {
	if env.IsScreen(env.Stdout) && isRegularFile(text) {
		env.Note("the item is only the file's name; to publish its text, write <%s", shell.Quote(text))
	}
}

// textPayload returns a text as a JSON string. Its errors have the code Payload (PUB-6).
func textPayload(text []byte) ([]byte, error) {
	if err := domain.CheckPlainText("it", text); err != nil {
		return nil, &domain.Error{Code: domain.Payload, Text: "the text cannot be stored", Err: err}
	}
	if domain.IsBlank(text) {
		return nil, &domain.Error{Code: domain.Payload, Text: "the text is empty", Remedy: "give it as an argument, or on standard input"}
	}
	return []byte(domain.JSON(string(text))), nil
}

// newRefusedInputError returns the error for an input that is refused as a whole.
func newRefusedInputError(cause error) error {
	return &domain.Error{Code: domain.Payload, Text: "nothing was stored", Err: cause}
}
