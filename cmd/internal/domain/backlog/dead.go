package backlog

import (
	"math"

	"github.com/tundish-go/tundish/domain/inbox"
)

// LastDeath returns the Unix second at which the newest of a subscription's dead letters failed, or 0 if it has none.
// listed has the first of them, and count is the number of all. One that is not listed may have failed just now, so the
// result is then later than any time (SEE-1.16).
func LastDeath(listed []inbox.Lease, count int64) (last int64) {
	if count > int64(len(listed)) {
		return math.MaxInt64
	}
	for _, lease := range listed {
		last = max(last, lease.Until)
	}
	return last
}
