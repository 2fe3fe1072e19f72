package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// IsSuspect reports whether the item of an ended lease may be what crashes its workers: the lease ran out in a
// repeated attempt, without being given back. A first attempt does not count, so that the jobs of a process that
// was killed once start again together (LIB-17).
func IsSuspect(ended inbox.Lease) bool { return ended.Owner != "" && ended.Attempts >= 2 }

// LimitSuspects returns ended leases in their order, with only the first of the suspects that have attempts
// left. If one is running already, it returns none of those.
func LimitSuspects(ended []inbox.Lease, maxAttempts int64, runsSuspect bool) []inbox.Lease {
	kept := make([]inbox.Lease, 0, len(ended))
	for _, lease := range ended {
		needsIsolation := IsSuspect(lease) && lease.Attempts < maxAttempts
		if !needsIsolation || !runsSuspect {
			kept = append(kept, lease)
		}
		runsSuspect = runsSuspect || needsIsolation
	}
	return kept
}
