package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// Claim is the stored state of a job. The zero value means that the job or its subscription has been removed.
type Claim struct {
	Rules inbox.Rules
	Ack   *inbox.Ack
	Lease *inbox.Lease
}

// AreLeased reports whether the items of a subscription are jobs.
func AreLeased(sub inbox.Subscription) bool {
	return GrantsLeases(sub.Rules)
}

// Allowance specifies which jobs of a subscription a reader may receive now. The zero value allows all.
type Allowance struct {
	IsFull   bool    // the reader receives no jobs
	Limit    int64   // maximum number of jobs; 0 defers to the rules
	Declined []int64 // items that the reader must not receive

	// NoteRetry, if set, is called with the expired lease of each job that the pull may redeliver (JOB-4.2).
	NoteRetry func(inbox.Lease)
}

// AllowanceWithin returns the allowance of a reader that holds some jobs of a subscription with a limit. If the limit
// is 0, the reader receives no more until it holds none (JOB-1.1).
func AllowanceWithin(limit, held int64) Allowance {
	if held >= max(1, limit) {
		return Allowance{IsFull: true}
	}
	return Allowance{Limit: limit - held}
}

// CountHeld returns how many of the leases a subscriber holds at the given Unix time. Dead letters, and jobs that are
// waiting for a retry or for their keys, are not held by anyone (JOB-1.7).
func CountHeld(leases []inbox.Lease, subscriber string, now int64) (count int64) {
	for _, lease := range leases {
		if lease.Owner == subscriber && lease.Held(now) {
			count++
		}
	}
	return count
}
