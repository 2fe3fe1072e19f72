package lanes

import (
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// BusyReason is the Reason of a pending entry whose session was in a turn when a worker last asked. The
// entry's NextAttemptAt is the time of that answer, so the entry stays due. Its LastAttemptAt is when
// the wait began (OUT-23.3).
const BusyReason = "the agent has not finished its turn"

// renewalInterval is how often a worker stores that a turn still goes on.
const renewalInterval = time.Minute

// IsStrict reports whether an order makes all entries of a lane wait for the first.
func IsStrict(order outbox.Order) bool {
	return order == outbox.OrderStrict || order == outbox.OrderTurns
}

// BeginsTurn reports whether sending an entry would give its agent a new prompt. Any other send repeats
// one that may have arrived, and so may be the cause of the running turn.
func BeginsTurn(e outbox.Entry) bool { return e.Status == outbox.StatusPending }

// MarkBusy returns a pending entry with the record that its session is in a turn. The server has answered,
// so an earlier outage is forgotten.
func MarkBusy(e outbox.Entry, now time.Time) outbox.Entry {
	if WaitForTurn(e, now) <= 0 {
		e.LastAttemptAt = now
	}
	e.Reason, e.NextAttemptAt = BusyReason, now
	e.TransientFails = 0
	if e.Attempts == 0 {
		e.LastError = ""
	}
	return e
}

// WaitForTurn returns how long a marked entry has waited as the first of its lane. It is 0 without a mark, and for a
// mark of an earlier release, which stored no beginning.
func WaitForTurn(e outbox.Entry, now time.Time) time.Duration {
	if e.Reason != BusyReason || e.LastAttemptAt.IsZero() {
		return 0
	}
	return now.Sub(e.LastAttemptAt)
}

// Unmarked returns an entry without the record of MarkBusy.
func Unmarked(e outbox.Entry) outbox.Entry {
	if e.Reason == BusyReason {
		e.Reason = ""
	}
	return e
}

// NeedsMark reports whether a worker that finds an entry's session in a turn must store that.
func NeedsMark(e outbox.Entry, now time.Time) bool { return !isMarkedWithin(e, renewalInterval, now) }

// AwaitsTurn reports whether a worker with the given tick has lately found an entry's session in a turn.
func AwaitsTurn(e outbox.Entry, tick time.Duration, now time.Time) bool {
	return isMarkedWithin(e, 2*(renewalInterval+tick), now)
}

func isMarkedWithin(e outbox.Entry, limit time.Duration, now time.Time) bool {
	isMarked := e.Status == outbox.StatusPending && e.Reason == BusyReason
	return isMarked && now.Sub(e.NextAttemptAt).Abs() < limit
}
