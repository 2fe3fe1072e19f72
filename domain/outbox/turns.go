package outbox

import "time"

// longTurnTime is how long an entry waits for one turn to end before that needs the user.
const longTurnTime = time.Hour

// renewalInterval is how often a worker stores that a turn still goes on.
const renewalInterval = time.Minute

// BeginsTurn reports whether sending an entry would give its agent a new prompt. Any other send repeats an earlier one,
// which may have arrived and started the current turn.
func BeginsTurn(e Entry) bool { return e.Status == StatusPending }

// MarkBusy returns a pending entry with a mark showing that its session is in the middle of a turn. Because the server
// responded, any record of an earlier outage is cleared. The wait is measured from the first mark, and restarts if the
// clock is set back.
func MarkBusy(e Entry, now time.Time) Entry {
	if e.TurnWaitSince.IsZero() || e.TurnWaitSince.After(now) {
		e.TurnWaitSince = now
	}
	e.NextAttemptAt = now
	e.TransientFails = 0
	if e.Attempts == 0 {
		e.LastError = ""
	}
	return e
}

// HasTurnMark reports whether an entry is pending and its session was in the middle of a turn when a worker last
// checked.
func HasTurnMark(e Entry) bool { return e.Status == StatusPending && !e.TurnWaitSince.IsZero() }

// IsLongTurn reports whether an entry had been waiting for at least an hour when a worker last marked it (OUT-23.7).
func IsLongTurn(e Entry) bool {
	return !e.TurnWaitSince.IsZero() && e.NextAttemptAt.Sub(e.TurnWaitSince) >= longTurnTime
}

// NeedsTurnMark reports whether a worker that finds an entry's session in the middle of a turn must store a new mark.
func NeedsTurnMark(e Entry, now time.Time) bool { return !isMarkedWithin(e, renewalInterval, now) }

// AwaitsTurn reports whether a worker has recently found the entry's session in the middle of a turn. tick is the
// worker's polling interval.
func AwaitsTurn(e Entry, tick time.Duration, now time.Time) bool {
	return isMarkedWithin(e, 2*(renewalInterval+tick), now)
}

func isMarkedWithin(e Entry, limit time.Duration, now time.Time) bool {
	return HasTurnMark(e) && now.Sub(e.NextAttemptAt).Abs() < limit
}
