package outbox

import (
	"slices"
	"time"
)

// This file keeps a lane in order while its receiver is unavailable (OUT-2.4 to OUT-2.6). Its rules read only the
// counters and times of the lane's entries, so they also apply to entries that an earlier release stored.

// foundReceiverUnavailable reports whether the entry's last send certainly did not arrive, because the receiver was
// unavailable. Any other failure uses up the send's number and counts in Attempts. Early releases also used up numbers
// during an outage; see [Entry.withNextAttemptNo].
func (e Entry) foundReceiverUnavailable() bool {
	hasFailedSince := e.FailedNo == e.AttemptNo && e.Attempts > 0
	return e.TransientFails > 0 && !hasFailedSince && !e.Unknown
}

// HoldsBack reports whether the later entries of the lane must wait for this one in every order. That is the case while
// it waits for its next try because its receiver was unavailable (OUT-2.4).
//
// The SQL stores repeat this rule in their queries for due lanes, and porttest compares them with it.
func (e Entry) HoldsBack() bool {
	return e.Status == StatusPending && e.Waits() && e.foundReceiverUnavailable()
}

// HeldBackBy returns the id of the first entry that holds e back, or "" if there is none. lane must hold the entries of
// e's lane in the order they were accepted.
func HeldBackBy(e Entry, lane []Entry) string {
	earlier := entriesBefore(e, lane)
	if i := slices.IndexFunc(earlier, Entry.HoldsBack); i >= 0 {
		return earlier[i].ID
	}
	return ""
}

// WouldOvertakeGivenUp reports whether sending e would put it ahead of an earlier entry that was given up because its
// receiver was unavailable. A sweep does not hurry such an entry, so that the user can retry the earlier one first
// (OUT-2.6). lane is as for [HeldBackBy].
func WouldOvertakeGivenUp(e Entry, lane []Entry) bool {
	return slices.ContainsFunc(entriesBefore(e, lane), Entry.wasGivenUpUnreached)
}

func (e Entry) wasGivenUpUnreached() bool {
	return e.Status == StatusError && e.foundReceiverUnavailable()
}

// entriesBefore returns the entries of a lane that were accepted before e.
func entriesBefore(e Entry, lane []Entry) []Entry {
	position := slices.IndexFunc(lane, func(other Entry) bool { return other.ID == e.ID })
	return lane[:max(position, 0)]
}

// Try determines what happens to an entry if a send finds the receiver unavailable.
type Try uint8

// The values of Try.
const (
	RegularTry Try = iota // the send counts toward Config.MaxTransientFailures
	EarlyTry              // a user has ended the entry's backoff, so the send is not counted
	LastTry               // the entry that held this one back has been given up, so this one is given up too
)

// NextTry returns the kind of the entry's next send, for the [Settled] event that ends it. Call it before applying
// [StageOut], which overwrites the times that it reads. lane is as for [HeldBackBy].
func (p Policy) NextTry(e Entry, lane []Entry) Try {
	isGivenUpHolder := func(earlier Entry) bool { return p.isGivenUpInOutage(earlier) && e.hasWaitedSinceLastTryOf(earlier) }
	switch {
	case e.Status != StatusPending:
		return RegularTry
	case slices.ContainsFunc(entriesBefore(e, lane), isGivenUpHolder):
		return LastTry
	case e.HoldsBack() && e.NextAttemptAt.IsZero(): // an outage always sets a time, which a sweep or an unpark clears
		return EarlyTry
	}
	return RegularTry
}

// isGivenUpInOutage reports whether an entry is in error because its receiver was unavailable for all of its tries.
func (p Policy) isGivenUpInOutage(e Entry) bool {
	return e.wasGivenUpUnreached() && e.TransientFails >= p.Config.MaxTransientFailures
}

// hasWaitedSinceLastTryOf reports whether the entry was already in the lane when the last send of other began, and has
// not been sent since.
func (e Entry) hasWaitedSinceLastTryOf(other Entry) bool {
	return !e.AcceptedAt.After(other.LastAttemptAt) && e.LastAttemptAt.Before(other.LastAttemptAt)
}

// onHurried ends the backoff of an entry whose receiver was unavailable. An entry that is already due keeps its time,
// so that its regular try still counts.
func (p Policy) onHurried(e Entry, now time.Time) (Entry, Effect, error) {
	if !e.HoldsBack() || p.Config.Due(e, now) {
		return e, Store, WrongState
	}
	setStage(&e, StatusPending, time.Time{})
	return e, Store, nil
}
