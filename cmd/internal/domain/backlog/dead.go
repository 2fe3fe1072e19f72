package backlog

import "github.com/tundish-go/tundish/domain/inbox"

// LastDeath returns the Unix second at which the newest of the listed dead letters failed, or 0 if there are none.
func LastDeath(listed []inbox.Lease) (last int64) {
	for _, lease := range listed {
		last = max(last, lease.Until)
	}
	return last
}
