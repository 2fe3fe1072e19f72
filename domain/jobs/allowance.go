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

// Allowance says which jobs of a subscription a session may get now. The zero value allows all.
type Allowance struct {
	IsFull   bool    // it gets none
	Limit    int64   // the most that it gets; 0 leaves that to the rules
	Declined []int64 // the items that it does not get

	// NoteRetry, if set, gets the ended lease of each job that the pull may hand out again (JOB-4.2).
	NoteRetry func(inbox.Lease)
}
