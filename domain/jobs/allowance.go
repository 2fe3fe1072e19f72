package jobs

import "github.com/tundish-go/tundish/domain/inbox"

// Claim is what the inbox has stored about a job. The zero value means that the job or its subscription has
// been removed.
type Claim struct {
	Rules inbox.Rules
	Ack   *inbox.Ack
	Lease *inbox.Lease
}

// AreLeased reports whether the items of a subscription are jobs.
func AreLeased(sub inbox.Subscription) bool {
	return GrantsLeases(sub.Rules)
}

// Allowance says which jobs of a subscription a reader may get now. The zero value allows all.
type Allowance struct {
	IsFull   bool    // it gets none
	Limit    int64   // the most that it gets; 0 leaves that to the rules
	Declined []int64 // the items that it does not get

	// NoteRetry, if set, gets the ended lease of each job that the pull may hand out again (JOB-4.2).
	NoteRetry func(inbox.Lease)
}

// AllowanceWithin returns the allowance of a reader that holds some jobs of a subscription with a limit. If the limit
// is 0, the reader gets no more until it holds none (JOB-1.1).
func AllowanceWithin(limit, held int64) Allowance {
	if held >= max(1, limit) {
		return Allowance{IsFull: true}
	}
	return Allowance{Limit: limit - held}
}

// CountHeld returns how many of the leases a subscriber holds at a Unix second. Jobs that wait for a retry or for
// their keys are held by nobody, and neither are dead letters (JOB-1.7).
func CountHeld(leases []inbox.Lease, subscriber string, now int64) (count int64) {
	for _, lease := range leases {
		if lease.Owner == subscriber && lease.Held(now) {
			count++
		}
	}
	return count
}
