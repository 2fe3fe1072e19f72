package forge

import (
	"math"
	"slices"
	"strings"
)

const (
	keptLines        = 512 // lines of a step; with twice as many, the worse half is dropped
	kindBuckets      = 1024
	excerptLineBytes = 400
)

// logLine is a line with its number in a step, from 1.
type logLine struct {
	number int
	text   string
	kind   uint32  // an index of logStep.kinds
	weight float64 // of its own signs of failure
	score  float64 // set by logStep.ranked
}

// logStep holds what may be quoted of a step. Its lines are only appended to or replaced, so a
// copy is a snapshot.
type logStep struct {
	expected    bool // it began when the red step did, or later
	hasError    bool // the runner has marked an error, which it also does in steps that pass
	endsInError bool

	count      int
	firstError logLine // of those with the strongest signs
	lines      []logLine
	kinds      [kindBuckets]uint32 // how many lines with signs of failure begin alike
}

// suspicion is the higher, the more likely the step failed the job. It is 0 without any sign of that.
func (s *logStep) suspicion() int {
	if !s.hasError {
		return 0
	}
	score := 1
	if s.endsInError {
		score++
	}
	if s.expected {
		score += 2
	}
	return score
}

// add takes a line of output. One without a time continues the message before it.
func (s *logStep) add(text string, hasTimestamp, red bool) {
	text, marked := strings.CutPrefix(text, logErrorMark)
	s.hasError, s.endsInError = s.hasError || marked, marked || s.endsInError && !hasTimestamp
	if text = ellipsize(text, excerptLineBytes); text == "" || s.count > 0 && text == s.lines[len(s.lines)-1].text {
		return
	}
	followsHunkHeader := s.count > 0 && strings.HasPrefix(s.lines[len(s.lines)-1].text, "@@ ")
	s.count++
	line, features := logLine{number: s.count, text: strings.Clone(text)}, parseFeatures(text)
	if followsHunkHeader && (text[0] == '-' || text[0] == '+') {
		features.suspicious = true // the header of a diff tells nothing without its change
	}
	if weight := features.weight(marked, red); weight > 0 && !strings.HasPrefix(text, logExit) {
		line.kind = features.kind % kindBuckets
		s.kinds[line.kind]++
		line.weight = weight / math.Sqrt(math.Sqrt(float64(s.kinds[line.kind]))) // the first of a kind counts most
		if weight > s.firstError.weight {
			s.firstError = logLine{number: s.count, weight: weight}
		}
	}
	if s.lines = append(s.lines, line); len(s.lines) == 2*keptLines {
		s.lines = s.rankedLines()[:keptLines]
		slices.SortFunc(s.lines, func(a, b logLine) int { return a.number - b.number })
	}
}
