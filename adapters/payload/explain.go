package payload

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports"
)

// depthError returns the error for the bracket at offset, which is nested too deeply.
func depthError(offset, maxDepth int) *ports.PayloadError {
	return &ports.PayloadError{
		Offset: int64(offset),
		Reason: fmt.Sprintf("arrays and objects are nested deeper than %d", min(maxDepth, 10_000)),
	}
}

// explainSyntaxError turns the tokenizer's error into a PayloadError, and adds a remedy for the
// common mistakes.
func explainSyntaxError(raw []byte, syntax *jsontext.SyntacticError) *ports.PayloadError {
	fault := &ports.PayloadError{Offset: syntax.ByteOffset, Reason: syntax.Err.Error()}
	before, rest := raw[:syntax.ByteOffset], raw[syntax.ByteOffset:]
	first, _ := utf8.DecodeRune(rest)
	lookalike, remedy := humanize.Lookalike(first)

	switch {
	case len(bytes.TrimSpace(raw)) == 0:
		fault.Offset, fault.Reason = -1, "there is no JSON value: the text is empty"
	case errors.Is(syntax.Err, io.ErrUnexpectedEOF):
		fault.Reason = "the text ends too early"
	case lookalike != "":
		fault.Reason += "; it is " + lookalike + ", so " + remedy
	case strings.Contains(fault.Reason, "surrogate"):
		fault.Reason += "; it is half of a character: the publisher has cut a text, or read one that is not UTF-8"
	case (first == '}' || first == ']') && bytes.HasSuffix(bytes.TrimSpace(before), []byte(",")):
		fault.Reason += "; remove the comma before it"
	case bytes.HasPrefix(rest, []byte("//")), bytes.HasPrefix(rest, []byte("/*")):
		fault.Reason += "; JSON has no comments"
	case bytes.HasPrefix(rest, []byte("```")):
		fault.Reason += "; remove the Markdown fence around the JSON"
	case bytes.HasPrefix(rest, []byte("\x1b[")):
		fault.Reason += "; it begins a color code, so turn colors off in the program that prints it"
	case first == '\'':
		fault.Reason = "single quotes are not JSON; put names and text in double quotes"
	case unicode.IsDigit(first) && bytes.HasSuffix(before, []byte("0")):
		fault.Reason = "numbers have no leading zeros"
	case strings.HasSuffix(fault.Reason, "after top-level value"):
		fault.Reason += "; publish one value at a time"
	case unicode.IsLetter(first):
		before = bytes.TrimRightFunc(before, unicode.IsLetter)
		word := raw[len(before) : len(raw)-len(bytes.TrimLeftFunc(rest, unicode.IsLetter))]
		fault.Offset, fault.Reason = int64(len(before)), fmt.Sprintf("%.40s is not a JSON value; text needs double quotes", word)
	}
	return fault
}
