package forge

import (
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

const (
	excerptLines     = 60 // at the end of a step, and from an error on
	excerptLead      = 8  // lines before an error
	excerptFrames    = 4  // of one stack trace
	excerptLineBytes = 400
	excerptGap       = "[...]"
)

// logLine is a line with its number in a step, from 1.
type logLine struct {
	number int
	text   string
}

// logPassage is an error with the lines around it.
type logPassage struct {
	before []logLine
	from   []logLine // the error first
}

// logStep holds what may be quoted of a step. Its slices are only appended to, so a copy is a snapshot.
type logStep struct {
	expected    bool // it began when the red step did, or later
	hasError    bool // the runner has marked an error, which it also does in steps that pass
	endsInError bool

	count  int
	frames int
	tail   []logLine
	first  [logVerdict + 1]logPassage // by weight
}

// blame is the higher, the more likely the step failed the job. It is 0 without any sign of that.
func (s *logStep) blame() int {
	if !s.hasError {
		return 0
	}
	blame := 1
	if s.endsInError {
		blame++
	}
	if s.expected {
		blame += 2
	}
	return blame
}

// add takes a line of output. One without a time continues the message before it.
func (s *logStep) add(text string, timed bool, patterns logPatterns) {
	text, marked := strings.CutPrefix(text, logErrorMark)
	s.hasError, s.endsInError = s.hasError || marked, marked || s.endsInError && !timed
	if text == "" || s.count > 0 && text == s.tail[len(s.tail)-1].text || s.skipsFrame(text) {
		return
	}
	s.count++
	line := logLine{s.count, text}
	var found logWeight
	for weight := logHint; weight <= logVerdict; weight++ {
		if p := &s.first[weight]; p.from != nil {
			found = weight
			if len(p.from) < excerptLines {
				p.from = append(p.from, line)
			}
		}
	}
	if weight := patterns.weigh(text, marked, found); weight > found {
		s.first[weight] = logPassage{s.tail[max(0, len(s.tail)-excerptLead):], []logLine{line}}
	}
	s.tail = append(s.tail[max(0, len(s.tail)+1-excerptLines):], line)
}

// skipsFrame shortens a stack trace to the first frames in the project's own code.
func (s *logStep) skipsFrame(text string) bool {
	frame, foreign := logFrame(text)
	if !frame {
		s.frames = 0
	} else if !foreign {
		s.frames++
	}
	return foreign || s.frames > excerptFrames
}

// quote shares limit bytes between the first error of the greatest weight and the step's end.
func (s *logStep) quote(limit int) string {
	var cause logPassage
	for _, p := range s.first {
		if p.from != nil {
			cause = p
		}
	}
	backward := func(lines []logLine) []logLine {
		lines = slices.Clone(lines)
		slices.Reverse(lines)
		return lines
	}
	earlier := s.first[logMessage].from // may have led to a verdict
	const passages = 3
	q := excerptQuote{map[int]string{}, limit - passages*len(excerptGap+"\n"), min(excerptLineBytes, limit*2/5)}
	q.take(cause.from, limit*9/20)
	q.take(backward(s.tail), limit/4)
	q.take(earlier[:min(1, len(earlier))], limit/10)
	q.take(backward(cause.before), limit/5)
	q.take(backward(s.tail), limit)
	q.take(cause.from, limit)
	return domain.Truncate(q.String(), max(0, limit))
}

// excerptQuote collects lines by their numbers.
type excerptQuote struct {
	lines       map[int]string
	room, width int
}

// take adds lines until the next would exceed share bytes, or the room that is left.
func (q *excerptQuote) take(lines []logLine, share int) {
	for _, line := range lines {
		if _, taken := q.lines[line.number]; taken {
			continue
		}
		text := line.text
		if len(text) > q.width {
			text = domain.Truncate(text, max(0, q.width-len("…"))) + "…"
		}
		size := len(text) + 1
		if size > min(share, q.room) {
			return
		}
		q.lines[line.number], q.room, share = text, q.room-size, share-size
	}
}

func (q *excerptQuote) String() string {
	var lines []string
	for _, number := range slices.Sorted(maps.Keys(q.lines)) {
		if _, follows := q.lines[number-1]; !follows && number > 1 {
			lines = append(lines, excerptGap)
		}
		lines = append(lines, q.lines[number])
	}
	return strings.Join(lines, "\n")
}
