package jq

import (
	"errors"
	"io"
	"unicode/utf8"

	"github.com/itchyny/gojq"
)

// meteredText is a string that is being searched. It charges the meter for each byte that the
// regexp package reads, which limits repeated searches that each run to the end of the string.
type meteredText struct {
	*meter
	text                string
	offset, costPerByte int // the next byte to read, and the work for each byte
	matchOffset         int // the byte offset of the last match
	matchRunes          int // the number of runes before matchOffset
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

// find returns the submatch indexes of the first match that begins at or after the byte offset
// from, as regexp's FindSubmatchIndex does. The result is empty if there is no match.
func (s *meteredText) find(p *pattern, from int) []int {
	if from == 0 {
		s.offset = 0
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
	return found[min(2, len(found)):] // drop group 0, which includes the extra rune
}

// match implements all of jq's regular expression functions, in one pass over the string v. It
// returns an array with the result of each match. For "split" the array has the strings between the
// matches instead, and for "sub" it has both, alternating. A failure is returned as an error value,
// as gojq expects.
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
	alwaysGlobal := function == "scan" || function == "split"
	firstOnly := function == "test" || !p.global && !alwaysGlobal
	found, gapStart := []any{}, 0
	for from := 0; from <= len(text); {
		indexes := s.find(p, from)
		if m.err != nil || len(indexes) == 0 {
			break
		}
		start, end := indexes[0], indexes[1]
		from = end
		if start == end { // step over a rune, so that the search advances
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
		gapStart = end
		if firstOnly {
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

// matchResult returns the value that the jq function yields for one match: strings for scan, a
// match object for match, and otherwise an object of the named groups. Matches must be passed in
// order, because jq's offsets count runes.
func (s *meteredText) matchResult(names []string, indexes []int, function string) any {
	s.matchRunes += utf8.RuneCountInString(s.text[s.matchOffset:indexes[0]])
	s.matchOffset = indexes[0]

	named, texts, groups := map[string]any{}, []any{}, []any{}
	for i, name := range names {
		group := map[string]any{"offset": -1, "length": 0, "string": nil, "name": nil}
		if start, end := indexes[2*i], indexes[2*i+1]; start >= 0 {
			group["offset"] = s.matchRunes + utf8.RuneCountInString(s.text[s.matchOffset:start])
			group["length"] = utf8.RuneCountInString(s.text[start:end])
			group["string"] = s.text[start:end]
		}
		if name != "" {
			group["name"] = name
			if group["string"] != nil || named[name] == nil { // of several groups with one name, the last that matched
				named[name] = group["string"]
			}
		}
		texts = append(texts, group["string"])
		groups = append(groups, group)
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

// splice assembles the results of jq's sub. Parts alternates between the strings around the matches
// and, for each match, an array of the outputs of the replacement expression. That expression can
// have several outputs, so there can be several results: the nth uses the nth output for each
// match.
func (m *meter) splice(parts []any) any {
	var texts [][]byte
	var gap []byte // the text since the last match
	for _, part := range append(parts, nil) {
		if text, ok := part.(string); ok {
			gap = append(gap, text...)
			continue
		}

		outputs, ok := part.([]any)
		if !ok { // the final nil: append the trailing gap to every result
			outputs = make([]any, len(texts))
		}
		texts = append(texts, make([][]byte, max(0, len(outputs)-len(texts)))...)
		for i, output := range outputs {
			text, ok := output.(string)
			if !ok && output != nil {
				return errors.New("sub needs a text for a match, and got a value of type " + gojq.TypeOf(output))
			}
			if i > 0 && m.spend(4*len(gap)) != nil { // a guard has already charged for the first copy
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
