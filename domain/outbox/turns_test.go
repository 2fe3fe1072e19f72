package outbox

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Databases hold these strings, and workers of different releases compare them.
// Rules: STO-6.7
func TestStoredStringsOfAWaitNeverChange(t *testing.T) {
	began := time.Unix(1_000_000, 0)
	entry := Entry{ID: "ob_1", Status: StatusPending, AttemptNo: 2}
	marked := MarkBusySince(entry, began, began.Add(time.Hour))
	record := WaitRecord(entry, began)

	for _, stored := range []struct{ got, want string }{
		{marked.Reason, "the agent has not finished its turn"},
		{marked.LastError, "the agent's turn has lasted at least an hour"},
		{record.ClientMessageID, "\tturn ob_1"},
		{record.Digest, "after attempt 2"},
	} {
		if stored.got != stored.want {
			t.Errorf("a wait is stored as %q, but releases have stored %q", stored.got, stored.want)
		}
	}
}

// Rules: OUT-23.3
func TestMarkIsRenewedBeforeItLapses(t *testing.T) {
	type verdict struct{ needsMark, awaitsTurn bool }
	now := time.Unix(1_000_000, 0)
	marked := MarkBusy(Entry{Status: StatusPending}, now)
	aged := func(age time.Duration) func(*Entry) {
		return func(e *Entry) { e.NextAttemptAt = now.Add(-age) }
	}

	check := table.Of(t, marked, func(e Entry) verdict { return verdict{NeedsTurnMark(e, now), AwaitsTurn(e, 10*time.Second, now)} })
	check("it was just marked", verdict{awaitsTurn: true}, nil)
	check("the mark is nearly a minute old", verdict{awaitsTurn: true}, aged(59*time.Second))
	check("it is a minute old", verdict{needsMark: true, awaitsTurn: true}, aged(time.Minute))
	check("the worker has missed one renewal", verdict{needsMark: true, awaitsTurn: true}, aged(139*time.Second))
	check("it has missed two", verdict{needsMark: true}, aged(140*time.Second))
	check("the clock has gone back", verdict{needsMark: true}, aged(-time.Hour))
	check("the mark was removed", verdict{needsMark: true}, func(e *Entry) { *e = WithoutTurnMark(*e) })
	check("the entry is parked", verdict{needsMark: true}, func(e *Entry) { e.Status = StatusParked })
}

// Rules: OUT-23.4
func TestMarkEndsAnOutageButKeepsFailedSends(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	if e := MarkBusy(Entry{TransientFails: 7, LastError: "refused"}, now); e.TransientFails != 0 || e.LastError != "" {
		t.Errorf("after an outage: %+v", e)
	}
	if e := MarkBusy(Entry{Attempts: 1, LastError: "conflict"}, now); e.Attempts != 1 || e.LastError != "conflict" {
		t.Errorf("after a failed send: %+v", e)
	}
	if e := WithoutTurnMark(Entry{Reason: ReasonFailed}); e.Reason != ReasonFailed {
		t.Errorf("another reason became %q", e.Reason)
	}
}

// Rules: OUT-23.7
func TestTheWaitForATurnBeginsWithItsFirstMark(t *testing.T) {
	began := time.Unix(1_000_000, 0)
	marked := MarkBusy(Entry{}, began)
	type facts struct {
		entry  Entry
		stored Dedupe
	}

	check := table.Of(t, facts{marked, WaitRecord(marked, began)}, func(f facts) bool { return ContinuesWait(f.entry, f.stored, began.Add(time.Hour)) })
	check("the mark is renewed", true, nil)
	check("a send has removed the mark", false, func(f *facts) { f.entry = WithoutTurnMark(f.entry) })
	check("an earlier release made the mark", false, func(f *facts) { f.stored = Dedupe{} })
	check("it did so after another attempt", false, func(f *facts) { f.entry.AttemptNo++ })
	check("the clock was ahead", false, func(f *facts) { f.stored.AcceptedAt = began.Add(9 * time.Hour) })
}
