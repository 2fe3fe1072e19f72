package jq

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"github.com/itchyny/gojq"
)

// The largest regular expression in instructions, and the longest searched text in
// bytes.
const maxPattern, maxSubject = 4000, 1 << 20

// pattern is a compiled regular expression with the flags of jq.
type pattern struct {
	fromStart   *regexp.Regexp // searches from the start of the text
	afterRune   *regexp.Regexp // searches after one character; its match is group 1
	global      bool
	skipEmpty   bool // empty matches do not count
	costPerByte int  // cost of reading a byte
	chargedIn   int  // the last evaluation that has counted its cost
}

// compilePattern compiles a pattern in RE2's syntax. Flags are those of jq: g for all
// matches, i for any case, p or s if a dot matches a newline too, x to ignore spaces and
// comments, n to ignore empty matches, l for the longest match.
func compilePattern(text, flags string) (*pattern, error) {
	if bad := strings.Trim(flags, "gipsxnl"); bad != "" {
		return nil, fmt.Errorf("%s is not a valid flag of a regular expression", gojq.Preview(bad))
	}
	if strings.Contains(flags, "x") {
		text = regexp.MustCompile(extendedWhitespace).ReplaceAllString(text, "$1")
	}
	flagged := "(?" + strings.NewReplacer("g", "", "x", "", "n", "", "l", "", "p", "s").Replace(flags) + ")" + text
	tree, err := syntax.Parse(flagged, syntax.Perl)
	if err != nil {
		reason := err.Error()
		if bad, ok := errors.AsType[*syntax.Error](err); ok {
			reason = string(bad.Code) + " `" + bad.Expr + "`"
		}
		return nil, fmt.Errorf("%s is no regular expression: %s", gojq.Preview(text), reason)
	}
	size := patternSize(tree)
	if size > maxPattern || size*tree.MaxCap() > 64*maxPattern {
		return nil, errors.New("a regular expression is too large")
	}
	p := &pattern{global: strings.Contains(flags, "g"), skipEmpty: strings.Contains(flags, "n"), costPerByte: 16 + size*(8+tree.MaxCap())/4}
	if p.afterRune, err = regexp.Compile(`(?s:.)(` + flagged + `)`); err != nil {
		return nil, fmt.Errorf(`%s is nested too deeply, or has \Q without \E`, gojq.Preview(text))
	}
	if p.fromStart = regexp.MustCompile(flagged); strings.Contains(flags, "l") {
		p.fromStart.Longest()
		p.afterRune.Longest()
	}
	return p, nil
}

// extendedWhitespace matches what the flag x ignores. Escapes and classes are group 1, and stay.
const extendedWhitespace = `(?s)(\\.|\[\^?\]?(?:\\.|\[:\^?[a-z]+:\]|[^\]])*)|[\s\v]+|#[^\n]*`

// patternSize estimates the number of instructions after repetitions are written out.
func patternSize(re *syntax.Regexp) int {
	size := 1 + len(re.Rune)
	if re.Op == syntax.OpCharClass { // one instruction, which searches its ranges by halves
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

// loadPattern returns the compiled pattern of a call. The flags may be in an array with the
// pattern.
func (m *meter) loadPattern(re, flags any) (*pattern, error) {
	if both, ok := re.([]any); ok && len(both) > 0 {
		if re = both[0]; len(both) > 1 {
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
	m.patterns[key], p.chargedIn = p, m.evaluation
	return p, m.spend(cappedProduct(500, p.costPerByte))
}

// meteredText is a searched text. It counts what the regexp package reads, so that repeated
// searches to the end of the text are limited.
type meteredText struct {
	*meter
	text                string
	offset, costPerByte int // the next byte, and the cost of reading one
	matchOffset         int // position of the last match
	matchRunes          int // characters before it
}

// ReadRune implements io.RuneReader.
func (s *meteredText) ReadRune() (rune, int, error) {
	r, size := utf8.DecodeRuneInString(s.text[s.offset:])
	if size == 0 || s.spend(s.costPerByte*size) != nil {
		return 0, 0, io.EOF
	}
	s.offset += size
	return r, size, nil
}

// find returns the first match that begins at from or later, in the form of the regexp
// package.
func (s *meteredText) find(p *pattern, from int) []int {
	if s.offset = 0; from == 0 {
		return p.fromStart.FindReaderSubmatchIndex(s)
	}
	_, size := utf8.DecodeLastRuneInString(s.text[:from])
	from -= size
	s.offset = from
	found := p.afterRune.FindReaderSubmatchIndex(s)
	for i := range found {
		if found[i] >= 0 {
			found[i] += from
		}
	}
	return found[min(2, len(found)):]
}

// match implements jq's functions for regular expressions in one pass. It returns the
// result for each match, for split the texts between them, and for sub both.
func (m *meter) match(v, re, flags any, function string) any {
	text, ok := v.(string)
	if !ok || len(text) > maxSubject {
		return errors.New(gojq.TypeOf(v) + " (" + gojq.Preview(v) + ") cannot be matched, as it is not a string of at most 1 MiB")
	}
	p, err := m.loadPattern(re, flags)
	if err != nil {
		return err
	}
	s := &meteredText{meter: m, text: text, costPerByte: p.costPerByte}
	wantsGaps := function == "split" || function == "sub"
	found, gapStart := []any{}, 0
	for from := 0; from <= len(text); {
		indexes := s.find(p, from)
		if m.err != nil || len(indexes) == 0 {
			break
		}
		start, end := indexes[0], indexes[1]
		if from = end; start == end {
			_, size := utf8.DecodeRuneInString(text[end:])
			from += max(size, 1)
		}
		_ = m.spend(256 * len(indexes)) // the cost of a match object
		if p.skipEmpty && start == end {
			continue
		}
		if wantsGaps {
			found = append(found, text[gapStart:start])
		}
		if function != "split" {
			found = append(found, s.matchResult(p.fromStart.SubexpNames(), indexes, function))
		}
		if gapStart = end; function == "test" || !p.global && function != "scan" && function != "split" {
			break
		}
	}
	if m.err != nil {
		return m.err
	}
	if wantsGaps {
		found = append(found, text[gapStart:])
	}
	return found
}

// matchResult returns what a function returns for a match.
func (s *meteredText) matchResult(names []string, indexes []int, function string) any {
	s.matchRunes += utf8.RuneCountInString(s.text[s.matchOffset:indexes[0]])
	s.matchOffset = indexes[0]
	named, texts, groups := map[string]any{}, []any{}, []any{}
	for i, name := range names {
		group := map[string]any{"offset": -1, "length": 0, "string": nil}
		if start, end := indexes[2*i], indexes[2*i+1]; start >= 0 {
			group["offset"] = s.matchRunes + utf8.RuneCountInString(s.text[s.matchOffset:start])
			group["length"] = utf8.RuneCountInString(s.text[start:end])
			group["string"] = s.text[start:end]
		}
		if group["name"] = nil; name != "" {
			group["name"], named[name] = name, group["string"]
		}
		texts, groups = append(texts, group["string"]), append(groups, group)
	}
	switch {
	case function == "scan" && len(names) == 1:
		return texts[0]
	case function == "scan":
		return texts[1:]
	case function == "match":
		whole := groups[0].(map[string]any)
		delete(whole, "name")
		whole["captures"] = groups[1:]
		return whole
	}
	return named
}

// splice returns the results of sub. Parts has the texts between the matches, and for each
// match the outputs of the replacement. The nth outputs make the nth result.
func (m *meter) splice(parts []any) any {
	var texts [][]byte
	var gap []byte // since the last match
	for _, part := range append(parts, nil) {
		if text, ok := part.(string); ok {
			gap = append(gap, text...)
			continue
		}
		outputs, ok := part.([]any)
		if !ok { // the end belongs to each result
			outputs = make([]any, len(texts))
		}
		texts = append(texts, make([][]byte, max(0, len(outputs)-len(texts)))...)
		for i, output := range outputs {
			text, ok := output.(string)
			if !ok && output != nil {
				return errors.New("sub needs a text for a match, and got a value of type " + gojq.TypeOf(output))
			}
			if i > 0 && m.spend(4*len(gap)) != nil { // a guard has counted the first copy
				return m.err
			}
			texts[i] = append(append(texts[i], gap...), text...)
		}
		gap = gap[:0]
	}
	results := make([]any, len(texts))
	for i, text := range texts {
		results[i] = string(text)
	}
	return results
}
