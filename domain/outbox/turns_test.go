package outbox

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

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
	check("the mark was removed", verdict{needsMark: true}, func(e *Entry) { e.TurnWaitSince = time.Time{} })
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
}

// Rules: OUT-23.7
func TestTheWaitForATurnBeginsWithItsFirstMark(t *testing.T) {
	began := time.Unix(1_000_000, 0)
	now := began.Add(time.Hour)
	type wait struct {
		length time.Duration
		isLong bool
	}

	check := table.Of(t, MarkBusy(pending(), began), func(e Entry) wait {
		e = MarkBusy(e, now)
		return wait{now.Sub(e.TurnWaitSince), IsLongTurn(e)}
	})
	check("the mark is renewed after an hour", wait{time.Hour, true}, nil)
	check("the wait began a second later", wait{length: time.Hour - time.Second}, func(e *Entry) { e.TurnWaitSince = began.Add(time.Second) })
	check("there was no mark", wait{}, func(e *Entry) { e.TurnWaitSince = time.Time{} })
	check("the clock was ahead", wait{}, func(e *Entry) { e.TurnWaitSince = began.Add(9 * time.Hour) })
}

// Rules: OUT-23.7
func TestAWaitForATurnEndsWhenTheEntryGetsAnotherTime(t *testing.T) {
	marked := MarkBusy(MarkBusy(pending(), at().Add(-hour)), at())
	restored := with(marked, func(e *Entry) { e.Unknown = true })
	parked := with(marked, func(e *Entry) { e.Status, e.ParkedFrom, e.Reason = StatusParked, StatusPending, ReasonFailover })
	after := func(p Policy, e Entry, event Event) Entry {
		next, _, err := p.Next(e, event, at())
		if err != nil {
			t.Fatalf("%T: %v", event, err)
		}
		return next
	}

	for name, e := range map[string]Entry{
		"it is sent":                after(policy(), marked, StageOut{Token: token}),
		"it is unparked":            after(policy(), parked, Unparked{}),
		"it is verified in vain":    after(policy(verifiable), restored, Verified{}),
		"a failover has delayed it": DecideAfterFailover(policy(verifiable), parked),
	} {
		if !e.TurnWaitSince.IsZero() || IsLongTurn(e) {
			t.Errorf("%s, but it still waits: %+v", name, e)
		}
	}
}
