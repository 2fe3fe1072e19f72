package forge

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/quote"
)

// Lines near an error line, or near the end of the step, get a higher score. That bonus is
// multiplied by one of these factors for each line of distance. The factors, and the exponents in
// rankedLines, were tuned on public logs: see testdata/README.md.
const (
	decayAfter   = 0.93 // an error is followed by its details
	decayBefore  = 0.9
	decayFromEnd = 0.95
)

const (
	lastLinesKept = 2 // this many final lines of a step get the top rank, along with its topError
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

	// A forward pass spreads the weights to later lines, and a backward pass to earlier ones.
	nearness, previous := 0.0, 0
	for i, l := range lines {
		nearness = max(ownWeight(l), nearness*math.Pow(decayAfter, float64(l.number-previous)))
		previous = l.number
		lines[i].score = nearness
	}
	nearness = 0
	for i, l := range slices.Backward(lines) {
		nearness = max(ownWeight(l), nearness*math.Pow(decayBefore, float64(previous-l.number)))
		previous = l.number
		nearnessToEnd := math.Pow(decayFromEnd, float64(s.count-l.number))
		// The size includes both neighbours, so that the lines of a passage score alike.
		size := len(lines[max(0, i-1)].text) + len(l.text) + len(lines[min(i+1, len(lines)-1)].text)
		lines[i].score = (l.score + nearness + nearnessToEnd) / math.Sqrt(float64(size+60))
		if l.number > s.count-lastLinesKept || l.number == s.topError.number {
			lines[i].score = math.Inf(1)
		}
	}
	slices.SortFunc(lines, func(a, b logLine) int { return cmp.Or(cmp.Compare(b.score, a.score), b.number-a.number) })
	return lines
}

// excerpt returns the best lines that fit into limit bytes, in their original order. It leaves room
// for the "> " that a mail puts before each quoted line.
//
// It goes through the ranking twice. The first pass skips a line whose text has been chosen
// already, unless the line is short and next to a chosen line. The second pass fills the remaining
// room with such duplicates.
func (s *logStep) excerpt(limit int) string {
	const (
		lineCost = len("\n" + quote.Mark)
		gapCost  = lineCost + len(excerptGap)
		short    = 15 // bytes; short lines, such as closing brackets, give structure to others
	)
	// taken holds the chosen lines by number. It starts with a placeholder for line 0, so that no
	// gap is marked or paid for before line 1.
	taken := map[int]string{0: ""}
	takenTexts := map[string]bool{}
	room := limit + lineCost
	ranked := s.rankedLines()
	wholeSize := 0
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
		isFirstPass := i < len(ranked)
		isStructure := len(text) <= short && joinsPassage
		mustWait := isFirstPass && takenTexts[text] && !isStructure
		if !isTaken && !mustWait && size <= room {
			taken[line.number] = text
			takenTexts[text] = true
			room -= size
		}
	}
	return domain.Truncate(joinWithGaps(taken), max(0, limit))
}

// joinWithGaps joins the taken lines in the order of their numbers, and marks where lines were
// left out. It skips the placeholder for line 0.
func joinWithGaps(taken map[int]string) string {
	var lines []string
	for _, number := range slices.Sorted(maps.Keys(taken))[1:] {
		if _, follows := taken[number-1]; !follows {
			lines = append(lines, excerptGap)
		}
		lines = append(lines, taken[number])
	}
	return strings.Join(lines, "\n")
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
