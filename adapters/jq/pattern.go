package jq

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/itchyny/gojq"
)

// maxPattern is the size of the largest regular expression, in instructions. maxSubject is the
// length of the longest string that can be searched, in bytes.
const maxPattern, maxSubject = 4000, 1 << 20

// pattern is a compiled regular expression with jq's flags.
//
// A search through an io.RuneReader cannot start at an offset, so it would take its starting point
// for the start of the text. Each search after the first therefore starts one rune early and uses
// afterRune, so that ^ and \b can take the preceding character into account.
type pattern struct {
	fromStart   *regexp.Regexp // for a search from the start of the string
	afterRune   *regexp.Regexp // skips one rune; the real match is its group 1
	global      bool           // flag g: find all matches
	skipEmpty   bool           // flag n: ignore empty matches
	costPerByte int            // units of work for each byte that a search reads
	chargedIn   int            // the last evaluation that has paid for compiling it
}

// compilePattern compiles a regular expression in RE2's syntax. The flags are jq's: g finds all
// matches, i ignores case, p and s let a dot match a newline, x ignores white space and comments, n
// ignores empty matches, and l prefers the longest match.
func compilePattern(text, flags string) (*pattern, error) {
	if bad := strings.Trim(flags, "gipsxnl"); bad != "" {
		return nil, fmt.Errorf("%s is not a valid flag of a regular expression", gojq.Preview(bad))
	}
	if strings.Contains(flags, "x") {
		text = regexp.MustCompile(extendedWhitespace).ReplaceAllString(text, "$1")
	}

	// RE2 takes only the flags i and s, as a prefix. The others are handled in this package.
	flagged := "(?" + strings.NewReplacer("g", "", "x", "", "n", "", "l", "", "p", "s").Replace(flags) + ")" + text
	tree, err := syntax.Parse(flagged, syntax.Perl)
	if err != nil {
		reason := err.Error()
		if bad, ok := errors.AsType[*syntax.Error](err); ok {
			reason = string(bad.Code) + " `" + bad.Expr + "`"
		}
		// Keep this wording, because a stored filter can catch the error and compare it.
		return nil, fmt.Errorf("%s is no regular expression: %s", gojq.Preview(text), reason)
	}
	size := patternSize(tree)
	if size > maxPattern || size*tree.MaxCap() > 64*maxPattern {
		return nil, errors.New("a regular expression is too large")
	}

	p := &pattern{
		global:      strings.Contains(flags, "g"),
		skipEmpty:   strings.Contains(flags, "n"),
		costPerByte: 16 + size*(8+tree.MaxCap())/4,
	}
	if p.afterRune, err = regexp.Compile(`(?s:.)(` + flagged + `)`); err != nil {
		return nil, fmt.Errorf(`%s is nested too deeply, or has \Q without \E`, gojq.Preview(text))
	}
	p.fromStart = regexp.MustCompile(flagged)
	if strings.Contains(flags, "l") {
		p.fromStart.Longest()
		p.afterRune.Longest()
	}
	return p, nil
}

// extendedWhitespace matches the white space and comments that the flag x ignores. It also matches
// escapes and character classes, as group 1, so that they can be kept.
const extendedWhitespace = `(?s)(\\.|\[\^?\]?(?:\\.|\[:\^?[a-z]+:\]|[^\]])*)|[\s\v]+|#[^\n]*`

// patternSize estimates how many instructions re has once its repetitions are expanded.
func patternSize(re *syntax.Regexp) int {
	size := 1 + len(re.Rune)
	if re.Op == syntax.OpCharClass { // one instruction, with a binary search over its ranges
		size = 1 + len(re.Rune)/8
	}
	for _, sub := range re.Sub {
		size += patternSize(sub)
	}
	if re.Op == syntax.OpRepeat {
		size *= max(re.Min, re.Max, 1)
	}
	return min(size, 1<<30)
}

// loadPattern returns the compiled pattern for the arguments of a jq call; re may also be an array
// of the pattern and its flags. Each evaluation pays for compiling a pattern once, even if it is
// cached, so that the result does not depend on earlier evaluations.
func (m *meter) loadPattern(re, flags any) (*pattern, error) {
	if both, ok := re.([]any); ok && len(both) > 0 {
		re = both[0]
		if len(both) > 1 {
			flags = both[1]
		}
	}
	text, ok := re.(string)
	options, isText := flags.(string)
	if !ok || flags != nil && !isText {
		return nil, errors.New("a regular expression and its flags are strings, not " + gojq.Preview([]any{re, flags}))
	}

	key := [2]string{text, options}
	p := m.patterns[key]
	if p != nil && p.chargedIn == m.evaluation {
		return p, nil
	}
	err := m.spend(20_000 + 1000*len(text))
	if p == nil && err == nil {
		p, err = compilePattern(text, options)
	}
	if err != nil {
		return nil, err
	}
	m.patterns[key] = p
	p.chargedIn = m.evaluation
	return p, m.spend(cappedProduct(500, p.costPerByte))
}
