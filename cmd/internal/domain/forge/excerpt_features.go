package forge

import (
	"strings"
	"unicode"
)

// lineFeatures describes how much a log line looks like an error. No feature is specific to one
// tool.
type lineFeatures struct {
	failure    bool   // a word such as "error"
	suspicious bool   // a word such as "expected"
	location   bool   // a file with a line number
	harmless   bool   // a word such as "warning" or "ok"
	kind       uint32 // a hash of the first two words, shared by lines that begin alike
}

// looksLikeError reports whether the line names a failure, or hints at one and has no harmless word.
func (f *lineFeatures) looksLikeError() bool {
	if f.failure {
		return true
	}
	return (f.suspicious || f.location) && !f.harmless
}

// parseFeatures returns the features of a line. It ignores a word after "0" or "no", as in "0
// errors".
func parseFeatures(text string) (f lineFeatures) {
	words, previous := 0, ""
	for field := range strings.FieldsSeq(text) {
		word := strings.TrimFunc(field, func(r rune) bool { return !unicode.IsLetter(r) })
		if word != "" && words < 2 {
			f.kind = hashWord(f.kind, word)
			words++
		}
		if previous != "0" && previous != "no" {
			f.addWord(field, word, previous)
		}
		f.location = f.location || isSourceLocation(field)
		previous = field
	}
	return f
}

// addWord updates the features for one space-separated field of a line. word is the field without
// its punctuation, and previous is the field before it.
func (f *lineFeatures) addWord(field, word, previous string) {
	word, _, _ = strings.Cut(word, "[") // a code can follow, as in "error[E0308]"
	switch strings.ToLower(word) {
	case "error", "errors", "err", "fail", "failed", "failure", "failures", "failing", "fatal", "panic", "panicked", "exception", "traceback":
		f.failure = true
	case "expected", "unexpected", "actual", "assert", "assertion", "cannot", "can't", "not", "unable", "undefined", "invalid", "missing", "denied", "timeout", "timed":
		f.suspicious = true
	case "ok":
		if previous == "not" {
			f.failure = true
		} else {
			f.harmless = true
		}
	case "warning", "warn", "pass":
		f.harmless = true
	case "":
		f.failure = f.failure || strings.ContainsAny(field, "✗✘✖✕×❌●")
		f.suspicious = f.suspicious || field == "@@"
		f.harmless = f.harmless || strings.ContainsAny(field, "✓✔")
	default:
		f.failure = f.failure || strings.HasSuffix(word, "Error") || strings.HasSuffix(word, "Exception")
	}
}

// hashWord adds the letters of a word to a hash. If the word is a path, only its first element
// counts.
func hashWord(hash uint32, word string) uint32 {
	word, _, _ = strings.Cut(word, "/")
	for _, r := range word {
		if unicode.IsLetter(r) {
			hash = hash*31 + uint32(unicode.ToLower(r))
		}
	}
	return hash
}

// isSourceLocation reports whether a field has a form such as cart.go:12 or cart.ts(12,9).
func isSourceLocation(field string) bool {
	ending := field[strings.LastIndexByte(field, '.')+1:]
	rest := strings.TrimLeftFunc(ending, unicode.IsLetter)
	number := strings.TrimLeft(rest, ":([")
	hasExtension := ending != field && rest != ending
	hasNumber := number != rest && number != "" && unicode.IsDigit(rune(number[0]))
	return hasExtension && hasNumber
}

// hasRedColor reports whether a line contains the ANSI code for red text or a red background.
func hasRedColor(line string) bool {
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

// weight returns how strongly the features suggest an error, or 0 if they do not. marked says that
// the runner marked the line as an error, and red that it was printed in red.
func (f *lineFeatures) weight(marked, red bool) float64 {
	count := func(sign bool) float64 {
		if sign {
			return 1
		}
		return 0
	}
	strongSigns := count(f.failure) + count(marked) + count(red)
	weakSigns := count(f.suspicious) + count(f.location)
	return (strongSigns + weakSigns/2) * (1 - 0.7*count(f.harmless))
}
