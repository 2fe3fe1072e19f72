package forge

import (
	"strings"
	"unicode"
)

// logSigns is what a line shows of a failure. None of it belongs to a particular tool.
type logSigns struct {
	failure bool   // a word such as "error"
	doubt   bool   // a word such as "expected"
	place   bool   // a file with a line number
	calm    bool   // a word such as "warning" or "ok"
	kind    uint32 // a hash of the first two words
}

func logRead(text string) (s logSigns) {
	words, previous := 0, ""
	for field := range strings.FieldsSeq(text) {
		word := strings.TrimFunc(field, func(r rune) bool { return !unicode.IsLetter(r) })
		if word != "" && words < 2 {
			words, s.kind = words+1, logHash(s.kind, word)
		}
		if previous != "0" && previous != "no" {
			s.note(field, word, previous)
		}
		s.place, previous = s.place || logIsPlace(field), field
	}
	return s
}

// note takes a field of a line, and the word that it is without its punctuation.
func (s *logSigns) note(field, word, previous string) {
	word, _, _ = strings.Cut(word, "[") // a code can follow
	switch strings.ToLower(word) {
	case "error", "errors", "err", "fail", "failed", "failure", "failures", "failing", "fatal", "panic", "panicked", "exception", "traceback":
		s.failure = true
	case "expected", "unexpected", "actual", "assert", "assertion", "cannot", "can't", "not", "unable", "undefined", "invalid", "missing", "denied", "timeout", "timed":
		s.doubt = true
	case "ok":
		s.failure, s.calm = s.failure || previous == "not", s.calm || previous != "not"
	case "warning", "warn", "pass":
		s.calm = true
	case "":
		s.failure = s.failure || strings.ContainsAny(field, "✗✘✖✕×❌●")
		s.doubt, s.calm = s.doubt || field == "@@", s.calm || strings.ContainsAny(field, "✓✔")
	default:
		s.failure = s.failure || strings.HasSuffix(word, "Error") || strings.HasSuffix(word, "Exception")
	}
}

// logHash adds the letters of a word to a hash. Of a path it takes the first part.
func logHash(hash uint32, word string) uint32 {
	word, _, _ = strings.Cut(word, "/")
	for _, r := range word {
		if unicode.IsLetter(r) {
			hash = hash*31 + uint32(unicode.ToLower(r))
		}
	}
	return hash
}

// logIsPlace reports whether a field has a form such as cart.go:12 or cart.ts(12,9).
func logIsPlace(field string) bool {
	ending := field[strings.LastIndexByte(field, '.')+1:]
	rest := strings.TrimLeftFunc(ending, unicode.IsLetter)
	number := strings.TrimLeft(rest, ":([")
	return ending != field && rest != ending && number != rest && number != "" && unicode.IsDigit(rune(number[0]))
}

// logIsRed reports whether a line has a code for red letters or a red background.
func logIsRed(line string) bool {
	for {
		_, rest, found := strings.Cut(line, "\x1b[")
		if !found {
			return false
		}
		line = strings.TrimLeft(rest, "0123456789;")
		for code := range strings.SplitSeq(rest[:len(rest)-len(line)], ";") {
			if code == "31" || code == "41" || code == "91" {
				return true
			}
		}
	}
}

// weight says how strongly the signs speak of a failure. Marked means that the runner took
// the line for an error.
func (s *logSigns) weight(marked, red bool) float64 {
	count := func(sign bool) float64 {
		if sign {
			return 1
		}
		return 0
	}
	return (count(s.failure) + count(marked) + count(red) + (count(s.doubt)+count(s.place))/2) * (1 - 0.7*count(s.calm))
}
