package inboxcmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// readPayload reads standard input to its end.
func readPayload(env *cli.Env) ([]byte, error) {
	payload, err := env.ReadInput("JSON", app.MaxPayloadBytes)
	if err != nil {
		return nil, err
	}
	if len(payload) > app.MaxPayloadBytes {
		return nil, longInputError(env.Stdin, payload)
	}
	stdio.FreeLargeBuffers(len(payload))
	return payload, nil
}

// longInputError returns the error for an input that exceeds the limit; start is what has been
// read. It reads no more to find the size, because the input may never end (IN-2).
func longInputError(input *os.File, start []byte) error {
	var size int64
	if info, err := input.Stat(); err == nil && info.Mode().IsRegular() {
		size = info.Size()
	}
	err := tooLongError("the payload", size)
	if hasLines(start) {
		err.Remedy = linesHint
	}
	return err
}

// tooLongError returns the error for a payload that exceeds the size limit. size is 0 if it is
// unknown.
func tooLongError(what string, size int64) *domain.Error {
	length := fmt.Sprintf("at least %d bytes", app.MaxPayloadBytes+1)
	if size > 0 {
		length = fmt.Sprintf("%d bytes", size)
	}
	return &domain.Error{
		Code:   domain.Payload,
		Text:   fmt.Sprintf("%s is %s long, and an item holds at most %d", what, length, app.MaxPayloadBytes),
		Remedy: "store it in a file and publish the path",
	}
}

const (
	linesHint = "to publish each line as an item, add --lines"
	rawHint   = "to publish plain text, add --raw"
)

// hasLines reports whether the first of several lines is a JSON document by itself.
func hasLines(text []byte) bool {
	first, rest, _ := bytes.Cut(domain.TrimBOM(text), []byte("\n"))
	return len(rest) > 0 && json.Valid(first)
}

// payloadHint guesses why a payload is not JSON, and returns a remedy, or "" if it has none
// (CMD-5). isArgument says that the payload came from the command line and not from standard input.
func payloadHint(commandLine func(words ...string) string, queue, text string, isArgument bool) string {
	text = strings.TrimSpace(text)
	switch {
	case text == "" && isArgument:
		return `give one JSON value in single quotes, such as '{"a": 1}', or - for standard input`
	case text == "":
		return "standard input held nothing; usage: tundish publish QUEUE JSON"
	case !isArgument && hasLines([]byte(text)):
		return linesHint
	case !isArgument:
		return hintIfText(text)
	case json.Valid([]byte(queue)) && strings.ContainsAny(queue[:1], `{["`):
		return "the queue comes first: " + commandLine("publish", text, queue)
	case looksLikeFile(strings.TrimPrefix(text, "@")):
		text = strings.TrimPrefix(text, "@")
		return "to publish what is in the file: " + commandLine("publish", queue, "-") + " <" + shell.Quote(text)
	case looksLikeJSON(text) && !strings.ContainsAny(text, `"'`) && strings.ContainsFunc(text, unicode.IsLetter):
		return "the shell may have removed the quotation marks: put the JSON in single quotes"
	case !strings.ContainsAny(text, "{}[]\"',"):
		return rawHint + `, or write '"` + text + `"'`
	}
	return hintIfText(text)
}

// looksLikeJSON reports whether a payload looks like an attempt at a JSON object, array or string.
func looksLikeJSON(payload string) bool {
	payload = strings.TrimPrefix(payload, "\uFEFF")
	isEnclosed := func(first, last string) bool {
		return strings.HasPrefix(payload, first) && strings.HasSuffix(payload, last)
	}
	return strings.HasPrefix(strings.TrimLeft(payload, "[ \t\r\n"), "{") || isEnclosed("[", "]") || isEnclosed(`"`, `"`) || isEnclosed("'", "'")
}

// hintIfText returns rawHint if a payload is plain text, and otherwise "".
func hintIfText(payload string) string {
	if looksLikeJSON(payload) || domain.CheckPlainText("it", []byte(payload)) != nil {
		return ""
	}
	return rawHint
}

// looksLikeFile reports whether an argument names an existing file, or ends with ".json".
func looksLikeFile(word string) bool {
	if strings.ContainsAny(word, "{}[]\"'\n") {
		return false
	}
	return isRegularFile(word) || strings.HasSuffix(word, ".json")
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// withHint sets the remedy of an error about a payload, unless it has one already.
func withHint(err error, hint string) error {
	var e *domain.Error
	isAboutPayload := errors.As(err, &e) && e.Code == domain.Payload
	if hint == "" || !isAboutPayload || e.Remedy != "" {
		return err
	}
	hinted := *e
	hinted.Remedy = hint
	return &hinted
}
