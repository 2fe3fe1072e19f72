package forge

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// The share of a weight that reaches one line further. These and the exponents below were
// chosen on public logs: see testdata/README.md.
const (
	reachAfter  = 0.93 // an error is followed by its details
	reachBefore = 0.9
	reachOfEnd  = 0.95
)

const (
	excerptLast = 2 // lines at the end, which come first, like the first error
	excerptGap  = "[...]"
)

// ranked returns the lines, the most telling first. A line counts by its nearness to signs of
// failure and to the end. Signs count less if many lines begin alike, and long lines cost more.
func (s *logStep) ranked() []logLine {
	lines := slices.Clone(s.lines)
	own := func(l logLine) float64 {
		return l.weight / math.Sqrt(math.Sqrt(float64(max(1, s.kinds[l.kind]))))
	}
	near, at := 0.0, 0
	for i, l := range lines {
		near, at = max(own(l), near*math.Pow(reachAfter, float64(l.number-at))), l.number
		lines[i].score = near
	}
	near = 0
	for i, l := range slices.Backward(lines) {
		near, at = max(own(l), near*math.Pow(reachBefore, float64(at-l.number))), l.number
		size := len(lines[max(0, i-1)].text) + len(l.text) + len(lines[min(i+1, len(lines)-1)].text) // so passages stay whole
		lines[i].score = (l.score + near + math.Pow(reachOfEnd, float64(s.count-l.number))) / math.Sqrt(float64(size+60))
		if l.number > s.count-excerptLast || l.number == s.first.number {
			lines[i].score = math.Inf(1)
		}
	}
	slices.SortFunc(lines, func(a, b logLine) int { return cmp.Or(cmp.Compare(b.score, a.score), b.number-a.number) })
	return lines
}

// quote returns the best lines that fit into limit bytes, in their order. A sentence is
// repeated only if room is left after all others.
func (s *logStep) quote(limit int) string {
	const sentence = 30 // bytes; shorter lines, such as brackets, give form to others
	taken, said, room := map[int]string{0: ""}, map[string]bool{}, limit+1
	ranked := s.ranked()
	for i, line := range slices.Concat(ranked, ranked) {
		text := cut(line.text, limit*2/5)
		size := len(text + "\n" + excerptGap + "\n")
		for _, neighbour := range []int{line.number - 1, line.number + 1} {
			if _, joins := taken[neighbour]; joins {
				size -= len(excerptGap + "\n")
			}
		}
		if _, again := taken[line.number]; !again && size <= room && (!said[text] || i >= len(ranked)) {
			taken[line.number], said[text], room = text, len(text) > sentence, room-size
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
