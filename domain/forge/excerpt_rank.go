package forge

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/quote"
)

// An error line lends weight to the lines around it, and so does the end of the step. These are the
// factors by which that weight decays with each line of distance. They, and the exponents below,
// were tuned on public logs: see testdata/README.md.
const (
	decayAfter   = 0.93 // an error is followed by its details
	decayBefore  = 0.9
	decayFromEnd = 0.95
)

const (
	lastLinesKept = 2 // how many lines at the end of a step get the top rank, like its first error
	excerptGap    = "[...]"
)

// rankedLines returns the step's lines, the most informative first. A line scores by how near it is
// to an error line and to the end of the step. An error line weighs less if many others begin with
// the same words, and long lines score lower.
func (s *logStep) rankedLines() []logLine {
	lines := slices.Clone(s.lines)
	ownWeight := func(l logLine) float64 {
		return l.weight / math.Sqrt(math.Sqrt(float64(max(1, s.kinds[l.kind]))))
	}
	near, at := 0.0, 0
	for i, l := range lines {
		near, at = max(ownWeight(l), near*math.Pow(decayAfter, float64(l.number-at))), l.number
		lines[i].score = near
	}
	near = 0
	for i, l := range slices.Backward(lines) {
		near, at = max(ownWeight(l), near*math.Pow(decayBefore, float64(at-l.number))), l.number
		size := len(lines[max(0, i-1)].text) + len(l.text) + len(lines[min(i+1, len(lines)-1)].text) // so passages stay whole
		lines[i].score = (l.score + near + math.Pow(decayFromEnd, float64(s.count-l.number))) / math.Sqrt(float64(size+60))
		if l.number > s.count-lastLinesKept || l.number == s.firstError.number {
			lines[i].score = math.Inf(1)
		}
	}
	slices.SortFunc(lines, func(a, b logLine) int { return cmp.Or(cmp.Compare(b.score, a.score), b.number-a.number) })
	return lines
}

// excerpt returns the best lines that fit into limit bytes, in their original order. It leaves room
// for the quotation mark that a mail puts before each line.
//
// It goes through the ranking twice. A line whose text was taken already must wait for the second
// pass, unless it is short and adjoins a line that was taken.
func (s *logStep) excerpt(limit int) string {
	const (
		lineCost = len("\n" + quote.Mark)
		gapCost  = lineCost + len(excerptGap)
		short    = 15 // bytes; short lines, such as closing brackets, give structure to others
	)
	taken, takenTexts, room := map[int]string{0: ""}, map[string]bool{}, limit+lineCost
	ranked, wholeSize := s.rankedLines(), 0
	for _, line := range ranked {
		wholeSize += lineCost + len(line.text)
	}

	for i, line := range slices.Concat(ranked, ranked) {
		text := line.text
		if wholeSize > limit {
			text = shortenPadding(text)
		}
		text = ellipsize(text, limit*2/5)

		size, joinsPassage := lineCost+len(text)+gapCost, false
		for _, neighbour := range []int{line.number - 1, line.number + 1} {
			if _, joins := taken[neighbour]; joins {
				size, joinsPassage = size-gapCost, true
			}
		}
		_, isTaken := taken[line.number]
		mustWait := i < len(ranked) && takenTexts[text] && (len(text) > short || !joinsPassage)
		if !isTaken && !mustWait && size <= room {
			taken[line.number], takenTexts[text], room = text, true, room-size
		}
	}

	var lines []string
	for _, number := range slices.Sorted(maps.Keys(taken))[1:] {
		if _, follows := taken[number-1]; !follows {
			lines = append(lines, excerptGap)
		}
		lines = append(lines, taken[number])
	}
	return domain.Truncate(strings.Join(lines, "\n"), max(0, limit))
}

// shortenPadding shortens the runs of spaces and dashes with which programs align columns and draw
// rules. It keeps indentation. It also leaves a line with "^" or "|" alone, because compilers use
// those to point at a column.
func shortenPadding(line string) string {
	const longestRun, padding = 8, " =-_*#."
	if strings.ContainsAny(line, "^|") {
		return line
	}
	code := strings.TrimLeft(strings.TrimPrefix(line, "-"), "+0123456789 ") // indentation can follow a diff marker or a line number
	indent := len(line) - len(code)
	kept, run := []byte(line[:indent]), 0
	for i := indent; i < len(line); i++ {
		if i == indent || line[i] != line[i-1] {
			run = 0
		}
		run++
		if run <= longestRun || strings.IndexByte(padding, line[i]) < 0 {
			kept = append(kept, line[i])
		}
	}
	return string(kept)
}
