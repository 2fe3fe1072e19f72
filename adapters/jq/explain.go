package jq

import (
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/itchyny/gojq"

	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports"
)

// errorAtToken returns a CompileError that points at the first place in text where one of the
// space-separated tokens occurs. Occurrences in comments, strings and field names do not count. If
// there is none, the error has no position.
func errorAtToken(text, tokens, reason, hint string) *ports.CompileError {
	f := &ports.CompileError{Text: text, Offset: -1, Reason: reason, Hint: hint}
	names := regexp.MustCompile(`#[^\n]*|"(?:[^"\\]|\\[^(])*(?:"|\\\()|[.$@]?[a-zA-Z_]\w*`)
	for _, at := range names.FindAllStringIndex(text, -1) {
		if f.Offset < 0 && strings.Contains(" "+tokens+" ", " "+text[at[0]:at[1]]+" ") {
			f.Offset = at[0]
		}
	}
	return f
}

// explainSyntaxError turns an error of gojq's parser into a CompileError, with a hint for the
// common mistakes.
func explainSyntaxError(text string, err error) error {
	bad, ok := errors.AsType[*gojq.ParseError](err)
	if !ok {
		return errorAtToken(text, "", err.Error(), "")
	}
	f := &ports.CompileError{Text: text, Offset: min(max(bad.Offset-len(bad.Token), 0), len(text)), Reason: bad.Error()}
	before, after := text[:f.Offset], text[f.Offset:]
	first, _ := utf8.DecodeRuneInString(bad.Token)
	switch lookalike, remedy := humanize.Lookalike(first); {
	case lookalike != "":
		f.Reason, f.Hint = "there is "+lookalike, remedy
		return f
	case bad.Token == "'" || strings.HasPrefix(f.Reason, `unexpected token "'`):
		f.Reason, f.Hint = "single quotes are not jq", "put text in double quotes"
		return f
	case strings.HasPrefix(f.Reason, "unexpected EOF"):
		f.Reason = "the expression ends too early"
	case strings.HasPrefix(f.Reason, "unterminated"):
		f.Reason = "a string is not closed"
	}
	switch {
	case bad.Token == "&" && strings.HasPrefix(after, "&&") || bad.Token == "AND":
		f.Hint = "write and"
	case bad.Token == "|" && strings.HasSuffix(before, "|") || bad.Token == "OR":
		f.Hint = "write or"
	case bad.Token == "!":
		f.Hint = "write … | not"
	case bad.Token == "not":
		f.Hint = "write | not"
	case bad.Token == "=":
		f.Hint = "compare with =="
	case bad.Token == `\`, looksLikeProse(before) && bad.Token != "" && strings.IndexByte(".([{$", bad.Token[0]) < 0:
		f.Hint = textHint
	case strings.HasPrefix(strings.TrimSpace(before), ".") && startsWithLetter(bad.Token):
		f.Hint = "a function needs | in front of it, such as .payload.title | contains(\"x\")"
	}
	return f
}

// textHint is the hint for text that lacks its quotes. The outer quotes in the example are for the
// shell.
const textHint = `text needs double quotes inside the jq expression, such as '"Build failed"'`

// looksLikeProse reports whether text begins with a word that is no keyword, and has none of jq's
// punctuation.
func looksLikeProse(text string) bool {
	first, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	return startsWithLetter(first) && !strings.ContainsAny(text, `."|()[]{}$@=<>`) &&
		!strings.Contains(" if def reduce foreach try label break import include module ", " "+first+" ")
}

func startsWithLetter(word string) bool {
	return word != "" && 'a' <= word[0]|0x20 && word[0]|0x20 <= 'z'
}

// explainCompileError turns an error of gojq's compiler into a CompileError. For an undefined
// function or variable, it adds a hint at what was probably meant.
func explainCompileError(text string, err error) error {
	kind, name, ok := strings.Cut(err.Error(), " not defined: ")
	if !ok {
		return errorAtToken(text, "", err.Error(), "")
	}
	bare, _, _ := strings.Cut(name, "/")
	f := errorAtToken(text, bare, "unknown "+kind+" "+name, "")
	switch {
	case kind == "variable":
		f.Hint = "bind it first: … as " + name + " | …"
	case !strings.HasSuffix(name, "/0") || f.Offset < 0:
	case strings.Contains(itemFields, " "+bare+" "):
		f.Hint = "did you mean ." + bare + "?"
	case strings.Contains(" True TRUE False FALSE None nil NULL undefined ", " "+bare+" "):
		f.Hint = "write true, false or null"
	default:
		before, after := strings.TrimSpace(text[:f.Offset]), strings.TrimSpace(text[f.Offset+len(bare):])
		if before+after == "" || before != "" && strings.IndexByte("=+(:,", before[len(before)-1]) >= 0 && !strings.HasPrefix(after, "(") {
			f.Hint = textHint
		}
	}
	return f
}
