package inbox

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Failure is the last reason for which an item was given back in a subscription (ACK-4).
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

// Failure returns the failure of the lease's attempt. The reason is cleaned and cut to 1 KiB,
// never refused: the item must go back whatever its error says.
func (l Lease) Failure(reason string, now int64) Failure {
	const cut = "…"
	reason = strings.TrimSpace(Strip(strings.ToValidUTF8(reason, "\uFFFD")))
	if len(reason) > maxFailureBytes {
		reason = domain.Truncate(reason, maxFailureBytes-len(cut)) + cut
	}
	return Failure{Subscription: l.Subscription, Item: l.Item, Attempt: l.Attempts, At: now, Error: reason}
}

// MayHaveFailed reports whether the item may have been given back before.
func (l Lease) MayHaveFailed() bool { return l.Parked || l.Owner == "" || l.Attempts > 1 }

// Continues reports whether l is the lease that a worker knows as held, or a renewal of it.
// Workers can share a name, so the attempt tells them apart. After an unpark, attempts count from
// 1 again, but such a lease begins after the end of the old one (LIB-3).
func (l Lease) Continues(held Lease) bool {
	return l.Owner == held.Owner && l.Attempts == held.Attempts && l.Granted < held.Until
}
