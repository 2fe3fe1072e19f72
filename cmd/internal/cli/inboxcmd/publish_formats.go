package inboxcmd

import (
	"bytes"
	"encoding/json"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// lineFormat turns the lines of publish --lines into payloads.
type lineFormat struct {
	isRaw        bool
	isInDocument bool // the last line that was not indented has begun a JSON document of several lines
	hasFragments bool // inner lines of such a document were refused
}

// checkStart returns an error if a line at the start of the input shows that all of it has another format.
func (f *lineFormat) checkStart(line []byte) error {
	if f.isRaw {
		return domain.CheckNotBinary("standard input", line)
	}
	if hasOnlyBrackets := len(bytes.Trim(line, "{[ \t\r")) == 0; hasOnlyBrackets && opensDocument(line) {
		return newIndentedError()
	}
	return domain.CheckEncoding("standard input", line)
}

// payloadOf returns the payload of the next line, or nil for a blank one. It refuses the inner lines of an indented
// document, some of which are valid JSON by themselves (PUB-3.15).
func (f *lineFormat) payloadOf(line []byte) ([]byte, error) {
	switch {
	case len(bytes.TrimSpace(line)) == 0, f.isRaw && domain.IsBlank(line):
		return nil, nil
	case f.isRaw:
		return textPayload(line)
	}
	isIndented := line[0] == ' ' || line[0] == '\t'
	if f.isInDocument && isIndented {
		f.hasFragments = true
		return nil, newIndentedError()
	}
	f.isInDocument = !isIndented && opensDocument(line)
	return line, nil
}

// hint returns the remedy for an input whose lines were mostly not JSON.
func (f *lineFormat) hint() string {
	if f.hasFragments { // --raw would store each of them
		return compactHint
	}
	return rawHint
}

// opensDocument reports whether a line begins an object or an array, and ends where a formatter would break it.
func opensDocument(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) > 0 && bytes.ContainsAny(line[:1], "{[") && bytes.ContainsAny(line[len(line)-1:], "{[,")
}

const compactHint = "pipe the input through jq -c ., or through jq -c '.[]' to publish each element of an array"

func newIndentedError() error {
	return &domain.Error{Code: domain.Payload, Text: "a JSON document is spread over several lines", Remedy: compactHint}
}

// isProse reports whether a line is text for a person, and not JSON or a fragment of JSON.
func isProse(line []byte) bool {
	line = bytes.TrimSpace(line)
	first, _ := utf8.DecodeRune(line)
	hasOpenString := bytes.Count(line, []byte(`"`))%2 != 0
	isFragment := hasOpenString || bytes.ContainsAny(line, "{}") || bytes.HasSuffix(line, []byte("]"))
	return unicode.IsLetter(first) && !isFragment && !json.Valid(line)
}
