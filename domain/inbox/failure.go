package inbox

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Failure records why an item's processing last failed in a subscription, as reported with a nack
// or by a consumer's handler (ACK-4).
type Failure struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"-"`
	Attempt      int64  `json:"attempt"`
	At           int64  `json:"at"` // Unix seconds
	Error        string `json:"error"`
}

// FailurePrefix begins the names of the states that hold failures.
const FailurePrefix = "failure/"

const maxFailureBytes = 1024

// Failure returns the record of why the lease's attempt failed. The reason is sanitized, has its
// passwords masked, and is cut to 1 KiB. It is never rejected, because a nack must succeed whatever
// its error text is.
func (l Lease) Failure(reason string, now int64) Failure {
	const cut = "…"
	reason = strings.TrimSpace(Strip(strings.ToValidUTF8(reason, "\uFFFD")))
	reason = domain.MaskPasswords(domain.Truncate(reason, 2*maxFailureBytes)) // a password may span the final cut
	if len(reason) > maxFailureBytes {
		reason = domain.Truncate(reason, maxFailureBytes-len(cut)) + cut
	}
	return Failure{Subscription: l.Subscription, Item: l.Item, Attempt: l.Attempts, At: now, Error: reason}
}

// MayHaveFailed reports whether the item may have been given back before, so that a [Failure] may
// be stored for it.
func (l Lease) MayHaveFailed() bool { return l.Parked || l.Owner == "" || l.Attempts > 1 }

// Continues reports whether the stored lease l is still the lease that a worker was granted,
// possibly renewed. held is the worker's copy of that lease. Workers can share a name, so the
// attempt numbers must be equal too. An unpark restarts those numbers, so l must also have begun
// before held ends (LIB-3).
func (l Lease) Continues(held Lease) bool {
	return l.Owner == held.Owner && l.Attempts == held.Attempts && l.Granted < held.Until
}
