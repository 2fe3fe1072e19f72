package outbox

import "time"

// Order says which entry of a lane is sent next.
type Order string

// The values of Order: the oldest entry that is due, or always the first entry of the
// lane (OUT-2).
const (
	OrderDue    Order = "due"
	OrderStrict Order = "strict"
)

// Action is what a worker does next in a lane.
type Action uint8

// The values of Action.
const (
	Rest      Action = iota // nothing is due
	StartSend               // send an entry
	Verify                  // find out whether the last send arrived
)

// Choose returns the next action in a lane at now, and its entry (OUT-2, OUT-3).
// Entries must be those of the lane in the order of acceptance. Unreadable ones are
// never due. With Rest, the entry has no meaning.
func (p Policy) Choose(entries []Entry, order Order, now time.Time) (Entry, Action) {
	for _, e := range entries {
		if e.Sending() {
			return Entry{}, Rest
		}
	}
	for _, e := range entries {
		if p.Config.Due(e, now) {
			if p.mustVerifyFirst(e) {
				return e, Verify
			}
			return e, StartSend
		}
		if order == OrderStrict {
			break
		}
	}
	return Entry{}, Rest
}

// mustVerifyFirst reports whether an entry with an unknown outcome is verified before it is sent.
// A restored entry is sent if nothing can verify it, because a person has unparked it.
func (p Policy) mustVerifyFirst(e Entry) bool {
	return e.inDoubt() && !p.canResendUnverified(e) && (p.Verifiable || p.Ledgered || !e.fromBackup())
}

// canResendUnverified reports whether an entry with an unknown outcome is simply sent again,
// because the receiver ignores entries that it already has.
func (p Policy) canResendUnverified(e Entry) bool {
	return p.Idempotent && e.VerifyAttempts < p.Config.MaxVerifyAttempts
}
