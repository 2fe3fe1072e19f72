package forge

import (
	"math"
	"slices"
	"strings"
)

const (
	keptLines        = 512  // when a step has twice this many lines, the lower-ranked half is dropped
	kindBuckets      = 1024 // the size of the hash table logStep.kinds
	excerptLineBytes = 400  // longer lines are cut
)

// logLine is a line of a step. The lines of each step are numbered from 1.
type logLine struct {
	number int
	text   string
	kind   uint32  // lineFeatures.kind, reduced to an index into logStep.kinds
	weight float64 // how much the line itself looks like an error
	score  float64 // set by logStep.rankedLines
}

// logStep holds the lines of a step that are candidates for the excerpt. The slice is only appended
// to or replaced, never changed in place, so a copy of a logStep is a snapshot.
type logStep struct {
	startsAtFailure bool // it began no earlier than the step that GitHub reports as failed
	hasError        bool // the runner marked a line as an error, which also happens in steps that pass
	endsInError     bool // the last message was such an error

	count    int     // the number of lines so far, including dropped ones
	topError logLine // the first of the lines with the greatest weight
	lines    []logLine
	kinds    [kindBuckets]uint32 // for each kind, how many error lines there were
}

// suspicion rates how likely it is that this step failed the job. It is 0 if the step has no error.
func (s *logStep) suspicion() int {
	if !s.hasError {
		return 0
	}
	score := 1
	if s.endsInError {
		score++
	}
	if s.startsAtFailure {
		score += 2
	}
	return score
}

// add appends a line of output, unless it is empty or repeats the previous line. A line without a
// timestamp continues the message before it.
func (s *logStep) add(text string, hasTimestamp, red bool) {
	text, marked := strings.CutPrefix(text, logErrorMark)
	continuesError := s.endsInError && !hasTimestamp
	s.endsInError = marked || continuesError
	s.hasError = s.hasError || marked

	text = ellipsize(text, excerptLineBytes)
	var previous string
	if s.count > 0 {
		previous = s.lines[len(s.lines)-1].text
	}
	if text == "" || text == previous {
		return
	}

	s.count++
	line := logLine{number: s.count, text: strings.Clone(text)}
	features := parseFeatures(text)
	followsHunkHeader := strings.HasPrefix(previous, "@@ ")
	if followsHunkHeader && (text[0] == '-' || text[0] == '+') {
		features.suspicious = true // the header of a diff hunk is useless without the change
	}
	if weight := features.weight(marked, red); weight > 0 && !strings.HasPrefix(text, logExit) {
		line.kind = features.kind % kindBuckets
		s.kinds[line.kind]++
		line.weight = weight / math.Sqrt(math.Sqrt(float64(s.kinds[line.kind]))) // the first of a kind counts most
		if weight > s.topError.weight {
			s.topError = logLine{number: s.count, weight: weight}
		}
	}

	s.lines = append(s.lines, line)
	if len(s.lines) == 2*keptLines {
		s.lines = s.rankedLines()[:keptLines]
		slices.SortFunc(s.lines, func(a, b logLine) int { return a.number - b.number })
	}
}
