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
	problem := &ports.CompileError{Text: text, Offset: -1, Reason: reason, Hint: hint}
	names := regexp.MustCompile(`#[^\n]*|"(?:[^"\\]|\\[^(])*(?:"|\\\()|[.$@]?[a-zA-Z_]\w*`)
	for _, at := range names.FindAllStringIndex(text, -1) {
		if problem.Offset < 0 && strings.Contains(" "+tokens+" ", " "+text[at[0]:at[1]]+" ") {
			problem.Offset = at[0]
		}
	}
	return problem
}

// explainSyntaxError turns an error of gojq's parser into a CompileError, with a hint for the
// common mistakes.
func explainSyntaxError(text string, err error) error {
	bad, ok := errors.AsType[*gojq.ParseError](err)
	if !ok {
		return errorAtToken(text, "", err.Error(), "")
	}

	problem := &ports.CompileError{Text: text, Offset: min(max(bad.Offset-len(bad.Token), 0), len(text)), Reason: bad.Error()}
	first, _ := utf8.DecodeRuneInString(bad.Token)
	switch lookalike, remedy := humanize.Lookalike(first); {
	case lookalike != "":
		problem.Reason, problem.Hint = "there is "+lookalike, remedy
		return problem
	case bad.Token == "'" || strings.HasPrefix(problem.Reason, `unexpected token "'`):
		problem.Reason, problem.Hint = "single quotes are not jq", "put text in double quotes"
		return problem
	case strings.HasPrefix(problem.Reason, "unexpected EOF"):
		problem.Reason = "the expression ends too early"
	case strings.HasPrefix(problem.Reason, "unterminated"):
		problem.Reason = "a string is not closed"
	}
	problem.Hint = hintForToken(bad.Token, text[:problem.Offset], text[problem.Offset:])
	return problem
}

// hintForToken returns a hint for a token that the parser did not expect, or "". Before is the text
// up to the token, and after is the rest, including the token.
func hintForToken(token, before, after string) string {
	couldBeWord := token != "" && strings.IndexByte(".([{$", token[0]) < 0
	continuesProse := couldBeWord && looksLikeProse(before)
	switch {
	case strings.Contains(before+after, "{{"):
		return `{{…}} is not jq; write a template as '"\(.payload.name) failed"'`
	case token == "&" && strings.HasPrefix(after, "&&"), token == "AND":
		return "write and"
	case token == "|" && strings.HasSuffix(before, "|"), token == "OR":
		return "write or"
	case token == "!":
		return "write … | not"
	case token == "not":
		return "write | not"
	case token == "=":
		return "compare with =="
	case token == `\`, continuesProse:
		return textHint
	case strings.HasPrefix(strings.TrimSpace(before), ".") && startsWithLetter(token):
		return "a function needs | in front of it, such as .payload.title | contains(\"x\")"
	}
	return ""
}

// textHint is the hint for text that lacks its quotes. The outer quotes in the example are for the
// shell.
const textHint = `text needs double quotes inside the jq expression, such as '"Build failed"'`

// looksLikeProse reports whether text begins with a word that is not a keyword, and has none of jq's
// punctuation.
func looksLikeProse(text string) bool {
	first, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	return startsWithLetter(first) && !strings.ContainsAny(text, `."|()[]{}$@=<>`) &&
		!strings.Contains(" if def reduce foreach try label break import include module ", " "+first+" ")
}

func startsWithLetter(word string) bool {
	if word == "" {
		return false
	}
	lower := word[0] | 0x20 // the lower case of an ASCII letter
	return 'a' <= lower && lower <= 'z'
}

// explainCompileError turns an error of gojq's compiler into a CompileError. For an undefined
// function or variable, it adds a hint at what was probably meant.
func explainCompileError(text string, err error) error {
	kind, name, ok := strings.Cut(err.Error(), " not defined: ")
	if !ok {
		return errorAtToken(text, "", err.Error(), "")
	}

	bare, _, _ := strings.Cut(name, "/")
	problem := errorAtToken(text, bare, "unknown "+kind+" "+name, "")
	quotedPath := quoteHyphenatedField(text, problem.Offset)
	switch {
	case kind == "variable":
		problem.Hint = "bind it first: … as " + name + " | …"
	case !strings.HasSuffix(name, "/0") || problem.Offset < 0: // the hints below are for a bare word
	case quotedPath != "":
		problem.Hint = "a name with a hyphen needs double quotes: " + quotedPath
	case strings.Contains(itemFields, " "+bare+" "):
		problem.Hint = "did you mean ." + bare + "?"
	case strings.Contains(" True TRUE False FALSE None nil NULL undefined ", " "+bare+" "):
		problem.Hint = "write true, false or null"
	case standsForValue(text[:problem.Offset], text[problem.Offset+len(bare):]):
		problem.Hint = textHint
	case regexp.MustCompile(`^\s*(==|!=|<|>)`).MatchString(text[problem.Offset+len(bare):]):
		problem.Hint = "a field needs its path, such as .payload." + bare
	}
	return problem
}

// quoteHyphenatedField returns the path in which the word at offset follows a hyphen, with double quotes around
// each name that has one. jq reads such a hyphen as a minus. It returns "" if the word is in no such path.
func quoteHyphenatedField(text string, offset int) string {
	paths := regexp.MustCompile(`(\.[a-zA-Z_]\w*(-\w+)*)+`)
	for _, at := range paths.FindAllStringIndex(text, -1) {
		if at[0] < offset && offset < at[1] {
			return regexp.MustCompile(`\w+(-\w+)+`).ReplaceAllString(text[at[0]:at[1]], `"$0"`)
		}
	}
	return ""
}

// standsForValue reports whether an unknown word stands where a string literal would fit. Before
// and after are the text on either side of the word. The word must be the whole expression, or an
// operand or argument that no opening parenthesis follows.
func standsForValue(before, after string) bool {
	before, after = strings.TrimSpace(before), strings.TrimSpace(after)
	if before == "" {
		return after == ""
	}
	followsOperator := strings.IndexByte("=+(:,", before[len(before)-1]) >= 0
	return followsOperator && !strings.HasPrefix(after, "(")
}
