package session

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Program identifies a build of tundish, so that builds can be ordered by age. The zero value
// stands for a release that did not record its build, and is older than any other.
type Program struct {
	Release   string // such as 0.3.0
	Committed int64  // Unix second of the commit that it was built from; 0 if that is unknown
}

// Replaces reports whether p is known to be newer than running, the build that currently runs as
// the poller or the notifier. It is never true in both directions, so two builds cannot keep
// replacing each other (SES-20). It does not use the executable's modification time, because
// installing an old release also creates a new file.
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
