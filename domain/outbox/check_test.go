package outbox

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func aged(age time.Duration) change {
	return func(e *Entry) { e.AcceptedAt, e.LastAttemptAt = at().Add(-age-hour), at().Add(-age) }
}

func withID(id string) change { return func(e *Entry) { e.ID = id } }

// postponed gives an entry the time of its next check, whose size TestAPauseIsATenthOfTheAge tests.
func postponed(p Policy) change { return func(e *Entry) { *e = p.withNextCheck(*e, at()) } }

// Rules: OUT-14.8, OUT-14.10
func TestWhenACheckIsDue(t *testing.T) {
	for _, c := range []struct {
		name   string
		policy Policy
		entry  Entry
		want   bool
	}{
		{"it has no time", policy(verifiable), doubted(), true},
		{"its time has just come", policy(verifiable), doubted(due(0)), true},
		{"its time is ahead", policy(verifiable), doubted(due(time.Millisecond)), false},
		{"its time is a day ahead", policy(verifiable), doubted(due(LongestCheckDelay)), false},
		{"a wrong clock has set its time", policy(verifiable), doubted(due(LongestCheckDelay + time.Millisecond)), true},
		{"the route is idempotent", policy(idempotent), doubted(), true},
		{"the route has only a ledger", policy(ledgered), doubted(), false},
		{"it has certainly failed", policy(verifiable), errored(), false},
		{"it is not given up", policy(verifiable), verifying(), false},
		{"it is parked", policy(verifiable), aside(doubted()), false},
		{"it was sent a week ago", policy(verifiable), doubted(aged(CheckPeriod)), true},
		{"it was sent over a week ago", policy(verifiable), doubted(aged(CheckPeriod + time.Millisecond)), false},
		{"it was restored, and has no known send", policy(verifiable), doubted(func(e *Entry) { e.LastAttemptAt = time.Time{} }), true},
	} {
		if got := c.policy.CheckDue(c.entry, at()); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}

// Rules: OUT-14.10
func TestOnlyAGivenUpEntryGrowsStale(t *testing.T) {
	old := aged(CheckPeriod + time.Second)
	if !errored(old).Stale(at()) || errored().Stale(at()) || verifying(old).Stale(at()) {
		t.Error("want only the old entry in error to be stale")
	}
}

// Rules: OUT-14.8
func TestAPauseIsATenthOfTheAge(t *testing.T) {
	for _, c := range []struct {
		policy    Policy
		age, want time.Duration
	}{
		{policy: policy(verifiable), age: time.Minute, want: 5 * time.Minute},
		{policy: policy(verifiable), age: 5 * hour, want: 30 * time.Minute},
		{policy: policy(verifiable), age: 100 * hour, want: hour},
		{policy: policy(verifiable, idempotent), age: 100 * hour, want: 10 * hour},
		{policy: policy(idempotent), age: CheckPeriod, want: CheckPeriod / 10},
		{policy: policy(idempotent), age: -30 * 24 * hour, want: CheckPeriod / 10}, // its clock was ahead
	} {
		var pauses []time.Duration
		for n := range 200 {
			e := doubted(aged(c.age), withID(fmt.Sprint("ob_", n)))
			next, _, err := c.policy.Next(e, CheckBegun{}, at())
			if err != nil || c.policy.CheckDue(next, at()) {
				t.Fatalf("at the age %v, the check is still due after it has begun: %v", c.age, err)
			}
			pauses = append(pauses, next.NextAttemptAt.Sub(at()))
		}

		shortest, longest := slices.Min(pauses), slices.Max(pauses)
		isWithinAQuarter := shortest >= c.want*3/4 && longest <= c.want*5/4
		varies := longest-shortest > c.want*2/5
		if !isWithinAQuarter || !varies {
			t.Errorf("at the age %v, pauses last %v to %v; want %v, give or take a quarter", c.age, shortest, longest, c.want)
		}
	}
}

// Rules: OUT-13.5, OUT-14.8
func TestAnEntryStaysInErrorUnlessItsCheckResolvesIt(t *testing.T) {
	asking, sending := policy(verifiable, ledgered), policy(idempotent)
	later := []change{postponed(asking)}
	resent := []change{
		status(StatusPending), known, reason(""), passes(0), attempts(2), failedNo(2), says("the receiver does not have it"),
		due(Backoff(asking.Config.RetryBackoff, asking.Config.MaxBackoff, 2)),
	}
	run(t, []row{
		{"it begins", asking, doubted(), CheckBegun{}, later, Store, nil},
		{"it begins as a send", sending, doubted(), CheckBegun{Deliverer: "exec"}, []change{postponed(sending), func(e *Entry) { e.Deliverer = "exec" }}, Store, nil},
		{"it begins too early", asking, doubted(due(hour)), CheckBegun{}, nil, Store, WrongState},
		{"found", asking, doubted(), Verified{Verdict: VerdictDelivered}, nil, Finish, nil},
		{"sent", sending, doubted(), Settled{AttemptNo: 2, Outcome: Delivered}, nil, Finish, nil},
		{"absent", asking, doubted(), Verified{Verdict: VerdictAbsent}, resent, Store, nil},
		{"absent after an outage", asking, doubted(transients(20)), Verified{Verdict: VerdictAbsent}, also(resent, transients(19)), Store, nil},
		{"absent from another receiver", asking, doubted(), Verified{Verdict: VerdictAbsent, Moved: true}, also(later, says(receiverChangedText)), Store, nil},
		{"another receiver cannot be asked", sending, doubted(), Verified{NoVerifier: true, Moved: true}, []change{postponed(sending), says(receiverChangedText)}, Store, nil},
		{"inconclusive", asking, doubted(), Verified{}, later, Store, nil},
		{"inconclusive for a reason", asking, doubted(), Verified{Err: "dark"}, also(later, says("dark")), Store, nil},
		{"inconclusive at a new verifier", asking, doubted(reason(ReasonNoVerifier)), Verified{}, also(later, reason(ReasonUnverifiable)), Store, nil},
		{"nobody was asked", sending, doubted(reason(ReasonNoVerifier)), Verified{NoVerifier: true, Verdict: VerdictAbsent}, []change{postponed(sending)}, Store, nil},
		{"the route cannot check", policy(), doubted(), Verified{Verdict: VerdictAbsent}, nil, Store, WrongState},
	})
}

// Rules: OUT-13.7, OUT-14.8
func TestAnAbsentEntryIsNotSentAfterItsLastAttempt(t *testing.T) {
	p := policy(verifiable)
	next, _, err := p.Next(doubted(attempts(p.Config.MaxAttempts-1)), Verified{Verdict: VerdictAbsent}, at())
	if err != nil || next.Status != StatusError || next.Reason != ReasonFailed || next.AwaitsCheck(at()) {
		t.Errorf("got %+v and %v, want it failed, without further checks", next, err)
	}
}

// Rules: OUT-14.8
func TestTheCheckThatIsDueLongestGoesFirst(t *testing.T) {
	a, b := withID("a"), withID("b")
	for _, c := range []struct {
		name       string
		policy     Policy
		order      Order
		lane       []Entry
		want       string
		wantAction Action
	}{
		{"none is due", policy(verifiable), OrderDue, []Entry{doubted(a, due(hour)), errored(b)}, "", Rest},
		{"equal times", policy(verifiable), OrderDue, []Entry{doubted(a), doubted(b)}, "a", Verify},
		{"the second is due longer", policy(idempotent), OrderDue, []Entry{doubted(a, due(0)), doubted(b, due(-hour))}, "b", StartSend},
		{"the first in strict order", policy(idempotent), OrderStrict, []Entry{doubted(a), pending(b)}, "a", StartSend},
		{"the second in strict order", policy(idempotent), OrderStrict, []Entry{errored(a), doubted(b)}, "b", Verify},
	} {
		if got, action := c.policy.ChooseCheck(c.lane, c.order, at()); got.ID != c.want || action != c.wantAction {
			t.Errorf("%s: got %q and action %d, want %q and %d", c.name, got.ID, action, c.want, c.wantAction)
		}
	}
}

// Rules: OUT-14.8
func TestTheEntriesOfALaneShareTheirEarliestCheck(t *testing.T) {
	lane := []Entry{
		doubted(withID("checked"), due(time.Minute)), doubted(withID("sooner"), due(hour)), doubted(withID("later"), due(3*hour)),
		doubted(withID("due")), verifying(withID("waiting"), due(time.Second)), doubted(withID("stale"), due(time.Second), aged(2*CheckPeriod)),
	}

	var ids []string
	for _, e := range policy(verifiable).ShareCheckTime(doubted(withID("checked"), due(2*hour)), lane, at()) {
		ids = append(ids, e.ID)
		if want := at().Add(hour); !e.NextAttemptAt.Equal(want) {
			t.Errorf("%s is due at %v, want %v", e.ID, e.NextAttemptAt, want)
		}
	}
	if want := []string{"checked", "sooner", "later"}; !slices.Equal(ids, want) {
		t.Errorf("%q share the time, want %q", ids, want)
	}
}
