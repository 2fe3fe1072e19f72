package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// IsSuspect reports whether the item of an expired lease may be crashing its workers. An item is suspect if its lease
// expired during a retry without being released. First attempts do not count, so that when a process is killed only
// once, its jobs can all restart together (LIB-17).
func IsSuspect(ended inbox.Lease) bool { return ended.Owner != "" && ended.Attempts >= 2 }

// LimitSuspects filters expired leases, preserving their order. Of the suspects that have attempts left, it keeps only
// the first, or none if a suspect is already running. All other leases are kept.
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
