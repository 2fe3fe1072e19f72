package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// Claim is the stored state of a job. The zero value means that the job or its subscription no longer exists.
type Claim struct {
	Rules inbox.Rules
	Ack   *inbox.Ack
	Lease *inbox.Lease
}

// AreLeased reports whether a subscription leases its items, which makes them jobs.
func AreLeased(sub inbox.Subscription) bool {
	return GrantsLeases(sub.Rules)
}

// Allowance specifies which jobs of a subscription a reader may receive now. The zero value allows every job.
type Allowance struct {
	IsFull   bool    // the reader receives no jobs
	Limit    int64   // maximum number of jobs; 0 defers to the rules
	Declined []int64 // items that the reader must not receive

	// NoteRetry, if set, is called with the expired lease of each job that the pull may redeliver (JOB-4.2).
	NoteRetry func(inbox.Lease)
}

// AllowanceWithin returns the allowance of a reader, given the subscription's limit and the number of jobs that the
// reader already holds. If the limit is 0, the reader receives no more jobs until it holds none (JOB-1.1).
func AllowanceWithin(limit, held int64) Allowance {
	if held >= max(1, limit) {
		return Allowance{IsFull: true}
	}
	return Allowance{Limit: limit - held}
}

// CountHeld returns how many of the leases a subscriber holds at the given Unix time. No one holds a dead letter, or a
// job that is waiting for a retry or for its key (JOB-1.7).
func CountHeld(leases []inbox.Lease, subscriber string, now int64) (count int64) {
	for _, lease := range leases {
		if lease.Owner == subscriber && lease.Held(now) {
			count++
		}
	}
	return count
}
