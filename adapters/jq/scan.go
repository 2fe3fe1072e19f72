package jq

import "bytes"

// field is a node in the tree of payload fields that a simple expression or a projection reads. The
// root is the payload itself.
type field struct {
	name     string
	slot     int // index in scanner.found
	children []*field
	isWhole  bool // a projection keeps all of it
}

// scanner finds fields in one pass over a stored payload, which is compact JSON. It assumes that
// the text is valid, and only makes sure not to read past its end.
type scanner struct {
	text   []byte
	offset int
	found  [][]byte // the JSON text of each field by slot, or nil if the payload lacks it
}

// scanValue consumes one value, and records the text of f and its children. With a nil f, it only
// skips the value.
//
// It returns false for the cases that are left to gojq: a field of a value that is neither an
// object nor null (an error in jq), a name with escapes (which might equal a wanted one), and a
// repeated name (whose last value counts).
func (s *scanner) scanValue(f *field) bool {
	start := s.offset
	if start >= len(s.text) {
		return false
	}
	if f != nil && len(f.children) > 0 && s.text[start] != 'n' {
		if s.text[start] != '{' || !s.scanObject(f) {
			return false
		}
	} else if !s.skipValue() {
		return false
	}
	if f != nil {
		s.found[f.slot] = s.text[start:s.offset]
	}
	return true
}

// scanObject consumes an object, and records the children of f. It returns false in the same cases
// as scanValue.
func (s *scanner) scanObject(f *field) bool {
	for s.offset++; s.offset < len(s.text) && s.text[s.offset] != '}'; {
		if s.text[s.offset] == ',' {
			s.offset++
		}
		start := s.offset + 1
		s.skipString()
		if s.offset >= len(s.text) || s.text[s.offset] != ':' {
			return false
		}
		if hasEscapes := bytes.IndexByte(s.text[start:s.offset], '\\') >= 0; hasEscapes {
			return false
		}

		var next *field
		for _, inner := range f.children {
			if inner.name == string(s.text[start:s.offset-1]) {
				next = inner
			}
		}
		s.offset++
		repeated := next != nil && s.found[next.slot] != nil
		if repeated || !s.scanValue(next) {
			return false
		}
	}
	s.offset++
	return s.offset <= len(s.text)
}

// skipValue advances to the comma or bracket after a value, or to the end of the text. It returns
// false if the text ends inside the value.
func (s *scanner) skipValue() bool {
	depth := 0
	for ; s.offset < len(s.text); s.offset++ {
		switch s.text[s.offset] {
		case '"':
			s.skipString()
			s.offset--
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth < 0 {
				return true
			}
		case ',':
			if depth == 0 {
				return true
			}
		}
	}
	return depth == 0 && s.offset == len(s.text)
}

// skipString advances from an opening quote to just after the closing one.
func (s *scanner) skipString() {
	text, offset := s.text, s.offset+1 // local variables stay in registers, and this loop takes most of a scan's time
	for ; offset < len(text) && text[offset] != '"'; offset++ {
		if text[offset] == '\\' {
			offset++
		}
	}
	s.offset = offset + 1
}
