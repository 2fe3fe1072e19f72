package outbox

import (
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"time"
)

// If a worker gives up on an entry whose outcome is unknown, it verifies the entry again from time to time. Each of
// these later verifications is called a check. The time of the next check is stored in NextAttemptAt, and the entry
// stays in error unless a check resolves it (OUT-14.8).
const (
	// CheckPeriod is how long after an entry's last attempt a worker may still resume it after giving up. By the end of
	// this period, the session has moved on, and an idempotent receiver may have forgotten the entry's id.
	CheckPeriod = 7 * 24 * time.Hour
	// LongestCheckDelay is longer than any backoff. A check that is scheduled further ahead must have been stored while
	// the clock was wrong.
	LongestCheckDelay = 24 * time.Hour

	pausesPerAge     = 10              // a pause is a tenth of the entry's age
	minCheckPause    = 5 * time.Minute // before its jitter
	maxVerifierPause = time.Hour       // likewise; it does not apply if a check is a send
)

// age returns the time since the entry's last attempt began, or since it was accepted if that is later.
func (e Entry) age(now time.Time) time.Duration {
	return min(now.Sub(e.LastAttemptAt), now.Sub(e.AcceptedAt))
}

// Stale reports whether the entry is in error and is so old that only a command may resume it (OUT-14.10).
func (e Entry) Stale(now time.Time) bool { return e.Status == StatusError && e.age(now) > CheckPeriod }

// isGivenUpInDoubt reports whether the entry is in error, and the receiver may have it.
func (e Entry) isGivenUpInDoubt() bool { return e.Status == StatusError && e.Unknown }

// AwaitsCheck reports whether the entry is still eligible for a check at now, provided that its route can check it.
func (e Entry) AwaitsCheck(now time.Time) bool { return e.isGivenUpInDoubt() && !e.Stale(now) }

// CheckDue reports whether the route can check an entry and the check is due. Earlier releases stored no check time, so
// an entry without one is due.
func (p Policy) CheckDue(e Entry, now time.Time) bool {
	wait := e.NextAttemptAt.Sub(now)
	timeHasCome := wait <= 0 || wait > LongestCheckDelay
	return p.canResolveUnknown() && e.AwaitsCheck(now) && timeHasCome
}

// ChooseCheck is like [Policy.Choose], but for a lane in which nothing else is due. It returns the entry whose check
// has been due the longest. If the route is idempotent and its order allows it, the check is performed by sending the
// entry again.
func (p Policy) ChooseCheck(entries []Entry, order Order, now time.Time) (Entry, Action) {
	chosen := -1
	for i, e := range entries {
		if p.CheckDue(e, now) && (chosen < 0 || e.NextAttemptAt.Before(entries[chosen].NextAttemptAt)) {
			chosen = i
		}
	}

	if chosen < 0 {
		return Entry{}, Rest
	}

	mustWait := slices.ContainsFunc(entries[:chosen], func(earlier Entry) bool { return !order.letsOvertake(earlier) })
	if p.Idempotent && !mustWait {
		return entries[chosen], StartSend
	}
	return entries[chosen], Verify
}

// onCheckBegun stores the time of the next check beforehand, so that a check that kills its worker
// is not repeated at once.
func (p Policy) onCheckBegun(e Entry, ev CheckBegun, now time.Time) (Entry, Effect, error) {
	if !p.CheckDue(e, now) {
		return e, Store, WrongState
	}
	if ev.Deliverer != "" {
		e.Deliverer = ev.Deliverer
	}
	return p.withNextCheck(e.withReceiver(ev.Receiver), now), Store, nil
}

// InCheck returns an entry that is in error in the form that a receiver or verifier sees during a check. In that form,
// it looks like any other entry that is being resent or verified. Do not store the result.
func (e Entry) InCheck(action Action) Entry {
	e.Status, e.Reason, e.NextAttemptAt = StatusVerifying, "", time.Time{}
	if action == StartSend {
		e.Status = StatusDelivering
	}
	return e
}

// onChecked applies the result of a check. A clear verdict counts as it would have before the entry was given up.
func (p Policy) onChecked(e Entry, ev Verified, now time.Time) (Entry, Effect, error) {
	switch {
	case !p.canResolveUnknown():
		return e, Store, WrongState
	case ev.Moved && (ev.NoVerifier || ev.Verdict == VerdictAbsent):
		e.LastError = receiverChangedText
	case ev.NoVerifier: // the order of an idempotent route has kept the entry from being sent
	case ev.Verdict != VerdictInconclusive:
		return p.onVerified(p.asVerifying(e), ev, now)
	case ev.Err != "":
		e.LastError = ClipError(ev.Err)
	}

	if e.Reason == ReasonNoVerifier && !ev.NoVerifier { // the route has got one since
		e.Reason = ReasonUnverifiable
	}
	return p.withNextCheck(e, now), Store, nil
}

// withNextCheck returns an entry with the time of its next check, if it gets any. The pause varies by up
// to a quarter, so that the entries of one outage do not meet a receiver's rate limit together.
func (p Policy) withNextCheck(e Entry, now time.Time) Entry {
	if !e.isGivenUpInDoubt() || !p.canResolveUnknown() {
		return e
	}

	age := e.age(now).Abs() // a clock that was ahead must not keep every pause minimal
	pause := max(min(age, CheckPeriod)/pausesPerAge, minCheckPause)
	if !p.Idempotent {
		pause = min(pause, maxVerifierPause)
	}
	hash := sha256.Sum256(fmt.Append(nil, e.ID, now.UnixMilli()))
	jitter := pause / 2 / math.MaxUint8 * time.Duration(hash[0])
	e.NextAttemptAt = now.Add(pause - pause/4 + jitter).Truncate(time.Millisecond)
	return e
}

// ShareCheckTime returns the entries to store after [Policy.Next] has scheduled a check for e. The result begins with
// e. All entries in a lane that are waiting for a check are given the earliest of their check times, so that they are
// checked and resent in order.
func (p Policy) ShareCheckTime(e Entry, lane []Entry, now time.Time) []Entry {
	sharing, earliest := []Entry{e}, e.NextAttemptAt
	for _, other := range lane {
		if other.ID == e.ID || !other.AwaitsCheck(now) || p.CheckDue(other, now) {
			continue
		}
		sharing = append(sharing, other)
		if other.NextAttemptAt.Before(earliest) {
			earliest = other.NextAttemptAt
		}
	}

	for i := range sharing {
		sharing[i].NextAttemptAt = earliest
	}
	return sharing
}
