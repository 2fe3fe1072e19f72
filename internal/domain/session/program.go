package session

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Program tells builds of tundish apart by age. The zero value is for the releases that did not
// record it, and is older than any other.
type Program struct {
	Release   string // such as 0.3.0
	Committed int64  // Unix second of the commit that it was built from; 0 if that is unknown
}

// Replaces reports whether a program is known to be newer than the one that runs as the poller or
// the notifier. Of two programs, at most one replaces the other, so they never take turns (SES-20).
// The time of a file would not do: installing an old release makes a new file.
func (p Program) Replaces(running Program) bool {
	order := slices.Compare(releaseNumbers(p.Release), releaseNumbers(running.Release))
	if p.Committed != 0 && running.Committed != 0 {
		order = cmp.Or(order, cmp.Compare(p.Committed, running.Committed))
	}
	return order > 0
}

// releaseNumbers returns 0, 3 and 1 for 0.3.1 and for 0.3.1-rc2.
func releaseNumbers(release string) (numbers []int) {
	plain, _, _ := strings.Cut(release, "-")
	for part := range strings.SplitSeq(plain, ".") {
		number, err := strconv.Atoi(part)
		if err != nil {
			break
		}
		numbers = append(numbers, number)
	}
	return numbers
}
