package outbox

import (
	"fmt"
	"time"
)

// ReasonInTurn is the Reason of a pending entry whose session was in a turn when a worker last asked. The
// entry's NextAttemptAt is the time of that answer, so the entry stays due (OUT-23.3).
//
// Stored entries have this sentence, and it is compared byte for byte. Never reword it.
const ReasonInTurn = "the agent has not finished its turn"

// longTurnNote is the LastError of a marked entry that has waited longTurnTime (OUT-23.7).
//
// Stored entries have this sentence, and it is compared byte for byte. Never reword it.
const longTurnNote = "the agent's turn has lasted at least an hour"

// waitIDPrefix begins the client's message id of a WaitRecord. No client's id can contain a tab.
//
// It is stored state: with another prefix, a worker would not find the waits that others have recorded.
const waitIDPrefix = "\tturn "

// waitDigestFormat is the digest of a WaitRecord, which names the send that came before the wait.
//
// It is stored state: with another format, stored waits would begin again, and during a deploy the workers of the two
// releases would keep restarting each other's.
const waitDigestFormat = "after attempt %d"

// longTurnTime is how long an entry waits for one turn to end before that needs the user.
const longTurnTime = time.Hour

// renewalInterval is how often a worker stores that a turn still goes on.
const renewalInterval = time.Minute

// BeginsTurn reports whether sending an entry would give its agent a new prompt. Any other send repeats
// one that may have arrived, and so may be the cause of the running turn.
func BeginsTurn(e Entry) bool { return e.Status == StatusPending }

// MarkBusy returns a pending entry with the record that its session is in a turn. The server has answered,
// so an earlier outage is forgotten.
func MarkBusy(e Entry, now time.Time) Entry {
	e = WithoutTurnMark(e)
	e.Reason, e.NextAttemptAt = ReasonInTurn, now
	e.TransientFails = 0
	if e.Attempts == 0 {
		e.LastError = ""
	}
	return e
}

// WaitRecord returns the record that an entry begins to wait for a turn now. The entry's own times have released
// meanings, so this is a dedupe record under an id that no client can use (decision 33).
func WaitRecord(e Entry, now time.Time) Dedupe {
	return Dedupe{
		Lane: e.Lane(), ClientMessageID: waitIDPrefix + e.ID, EntryID: e.ID,
		Digest: fmt.Sprintf(waitDigestFormat, e.AttemptNo), AcceptedAt: now,
	}
}

// ContinuesWait reports whether an entry is still in the wait whose WaitRecord is stored.
func ContinuesWait(e Entry, stored Dedupe, now time.Time) bool {
	isSameAttempt := stored.Digest == WaitRecord(e, now).Digest
	return e.Reason == ReasonInTurn && isSameAttempt && !stored.AcceptedAt.After(now)
}

// MarkBusySince is MarkBusy, but also notes if the wait has become long.
func MarkBusySince(e Entry, began, now time.Time) Entry {
	e = MarkBusy(e, now)
	if now.Sub(began) >= longTurnTime {
		e.LastError = longTurnNote
	}
	return e
}

// IsLongTurn reports whether a marked entry has the note of MarkBusySince.
func IsLongTurn(e Entry) bool { return e.LastError == longTurnNote }

// WithoutTurnMark returns an entry without the record of MarkBusy.
func WithoutTurnMark(e Entry) Entry {
	if e.Reason == ReasonInTurn {
		e.Reason = ""
	}
	if IsLongTurn(e) {
		e.LastError = ""
	}
	return e
}

// NeedsTurnMark reports whether a worker that finds an entry's session in a turn must store that.
func NeedsTurnMark(e Entry, now time.Time) bool { return !isMarkedWithin(e, renewalInterval, now) }

// AwaitsTurn reports whether a worker with the given tick has lately found an entry's session in a turn.
func AwaitsTurn(e Entry, tick time.Duration, now time.Time) bool {
	return isMarkedWithin(e, 2*(renewalInterval+tick), now)
}

func isMarkedWithin(e Entry, limit time.Duration, now time.Time) bool {
	isMarked := e.Status == StatusPending && e.Reason == ReasonInTurn
	return isMarked && now.Sub(e.NextAttemptAt).Abs() < limit
}
