package outbox

import (
	"slices"
	"time"
)

// Order determines which entry of a lane is sent next.
type Order string

// The values of Order. OrderDue sends the oldest entry that is due, so later entries can overtake one that has failed,
// is in doubt or is in error. They still wait for one whose receiver was unavailable; see [Entry.HoldsBack].
// OrderStrict sends only the first entry of the lane (OUT-2).
//
// OrderTurns is like OrderStrict, but an entry also waits until its session's agent has finished its turn. Only the
// opencode deliverer can detect this (OUT-23).
const (
	OrderDue    Order = "due"
	OrderStrict Order = "strict"
	OrderTurns  Order = "turns"
)

// IsStrict reports whether the order makes all entries of a lane wait for the first one.
func (o Order) IsStrict() bool { return o == OrderStrict || o == OrderTurns }

// letsOvertake reports whether later entries of a lane may be sent before e.
func (o Order) letsOvertake(e Entry) bool { return !o.IsStrict() && !e.HoldsBack() }

// Action is what a worker does next in a lane.
type Action uint8

// The values of Action.
const (
	Rest      Action = iota // nothing is due
	StartSend               // send an entry
	Verify                  // check whether the last send arrived
)

// Choose returns the next action in a lane at now, along with the entry that it applies to (OUT-2, OUT-3). entries must
// hold the lane's entries in the order they were accepted. Unreadable entries are never due. If the action is Rest, the
// returned entry is empty.
//
// A verifier could mistake a new prompt for an earlier one with the same text, so a send waits until any such prompt
// has been verified, even in strict order. If any entry in the lane is unresolved, every entry must therefore include
// its Text.
func (p Policy) Choose(entries []Entry, order Order, now time.Time) (Entry, Action) {
	for candidates := entries; ; {
		e, action := p.firstDue(candidates, order, now)
		if action != StartSend {
			return e, action
		}

		for _, other := range entries {
			isRestored := other.Status == StatusPending
			if p.awaitsVerifier(other) && p.Config.Due(other, now) && (isRestored || wouldPassFor(e, other)) {
				return other, Verify
			}
		}

		if p.BlockerOf(e, entries) == "" {
			return e, action
		}
		if !order.letsOvertake(e) {
			return Entry{}, Rest
		}

		chosen := slices.IndexFunc(candidates, func(other Entry) bool { return other.ID == e.ID })
		candidates = candidates[chosen+1:]
	}
}

// firstDue returns the first entry that is due and that the order lets pass, with its action.
func (p Policy) firstDue(entries []Entry, order Order, now time.Time) (Entry, Action) {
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
		if !order.letsOvertake(e) {
			break
		}
	}
	return Entry{}, Rest
}

// mustVerifyFirst reports whether the entry's last send must be verified before the entry is sent
// again. An entry from a restored backup may have been sent since the backup was made. If its route
// has neither a verifier nor a ledger to check that, it is sent without verification, because a
// person has chosen to unpark it.
func (p Policy) mustVerifyFirst(e Entry) bool {
	if !e.inDoubt() || p.canResendUnverified(e) {
		return false
	}
	canCheck := p.Verifiable || p.Ledgered
	return canCheck || !e.fromBackup()
}

// canResendUnverified reports whether an entry with an unknown outcome may simply be sent again,
// because the receiver ignores duplicates. Each such send counts as a verification.
func (p Policy) canResendUnverified(e Entry) bool {
	return p.Idempotent && e.VerifyAttempts < p.Config.MaxVerifyAttempts
}
