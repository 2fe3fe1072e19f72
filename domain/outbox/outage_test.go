package outbox

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// unavailable returns an entry that waits for its fourth try in an outage.
func unavailable(changes ...change) Entry {
	return with(pending(transients(3), due(time.Minute), triedAgo(time.Minute), func(e *Entry) { e.AttemptNo = 1 }), changes...)
}

func triedAgo(d time.Duration) change { return func(e *Entry) { e.LastAttemptAt = at().Add(-d) } }

// Rules: OUT-2.4
func TestOnlyAnEntryThatWaitsOutAnOutageHoldsBack(t *testing.T) {
	check := table.Of(t, unavailable(), Entry.HoldsBack)
	check("its receiver was unavailable", true, nil)
	check("it is due again", true, dueNow)
	check("it failed before the outage", true, func(e *Entry) { e.Attempts, e.FailedNo, e.AttemptNo = 1, 1, 2 })
	check("an early release used up its number", true, failedNo(1))
	check("it failed after the outage", false, func(e *Entry) { e.Attempts, e.FailedNo = 1, 1 })
	check("it was retried", false, transients(0))
	check("it is in doubt after a restore", false, unknown)
	check("the receiver may have admitted it", false, status(StatusDelivering))
	check("it is marked as being sent", false, func(e *Entry) { e.SendToken = token })
	check("it is given up", false, status(StatusError))
	check("it is unreadable", false, status(StatusUnreadable))
}

// Rules: OUT-2.4
func TestAnOutageHoldsBackOnlyLaterEntries(t *testing.T) {
	holder, fresh := named("holder", unavailable()), named("fresh", pending())
	otherText := func(e *Entry) { e.Text = "other" }
	for _, tt := range []struct {
		name string
		lane []Entry
		want string // empty if the lane rests
	}{
		{"a later entry", []Entry{holder, fresh}, ""},
		{"behind a given-up entry", []Entry{errored(), holder, fresh}, ""},
		{"a later entry with a shorter backoff", []Entry{holder, unavailable(due(0))}, ""},
		{"an earlier entry", []Entry{fresh, holder}, "fresh"},
		{"its own try", []Entry{with(holder, due(0)), fresh}, "holder"},
		{"it waits for an equal prompt", []Entry{verifying(due(time.Minute)), with(holder, due(0)), with(fresh, otherText)}, ""},
	} {
		if got, _ := policy(verifiable).Choose(tt.lane, OrderDue, at()); got.ID != tt.want {
			t.Errorf("%s: chose %q, want %q", tt.name, got.ID, tt.want)
		}
	}

	lane := []Entry{errored(), holder, named("second holder", unavailable()), fresh}
	for i, want := range []string{"", "", "holder", "holder"} {
		if got := HeldBackBy(lane[i], lane); got != want {
			t.Errorf("entry %d is held back by %q, want %q", i, got, want)
		}
	}
}

// Rules: OUT-2.4, OUT-14.8
func TestACheckIsNoSendBehindAnOutage(t *testing.T) {
	holder, givenUp := named("holder", unavailable()), doubted()
	if _, action := policy(idempotent).ChooseCheck([]Entry{holder, givenUp}, OrderDue, at()); action != Verify {
		t.Errorf("behind the holder, the action is %d", action)
	}
	if _, action := policy(idempotent).ChooseCheck([]Entry{givenUp, holder}, OrderDue, at()); action != StartSend {
		t.Errorf("before the holder, the action is %d", action)
	}
}

// Rules: OUT-2.6
func TestWouldOvertakeGivenUp(t *testing.T) {
	entry, givenUp := named("entry", unavailable()), named("other", unavailable(status(StatusError)))

	check := table.Of(t, givenUp, func(earlier Entry) bool { return WouldOvertakeGivenUp(entry, []Entry{earlier, entry}) })
	check("it was given up in an outage", true, nil)
	check("it is still retried", false, status(StatusPending))
	check("it was rejected", false, func(e *Entry) { e.Attempts, e.FailedNo = 1, 1 })

	if WouldOvertakeGivenUp(entry, []Entry{entry, givenUp}) {
		t.Error("an entry would overtake a later one")
	}
}

// Rules: OUT-2.5, OUT-2.6
func TestNextTry(t *testing.T) {
	type facts struct {
		other, entry Entry
		isFirst      bool // entry was accepted before other
	}
	givenUp := named("other", unavailable(status(StatusError), transients(20), dueNow))

	check := table.Of(t, facts{other: givenUp, entry: pending()}, func(f facts) Try {
		if f.isFirst {
			return policy().NextTry(f.entry, []Entry{f.entry, f.other})
		}
		return policy().NextTry(f.entry, []Entry{f.other, f.entry})
	})
	check("it was held back", LastTry, nil)
	check("it was accepted as the last try began", LastTry, func(f *facts) { f.entry.AcceptedAt = f.other.LastAttemptAt })
	check("it has tries from an earlier release", LastTry, func(f *facts) { f.entry = unavailable(triedAgo(5 * time.Minute)) })
	check("it was held back and swept", LastTry, func(f *facts) { f.entry = unavailable(triedAgo(5*time.Minute), dueNow) })
	check("it was accepted later", RegularTry, func(f *facts) { f.entry.AcceptedAt = at() })
	check("it was retried after its one try", RegularTry, func(f *facts) { f.entry.LastAttemptAt = f.other.LastAttemptAt })
	check("it comes first", RegularTry, func(f *facts) { f.isFirst = true })
	check("it is in doubt", RegularTry, func(f *facts) { f.entry.Status = StatusVerifying })
	check("the other had only one try itself", RegularTry, func(f *facts) { f.other.TransientFails = 1 })
	check("the other is in doubt", RegularTry, func(f *facts) { f.other.Unknown = true })
	check("the other was rejected", RegularTry, func(f *facts) { f.other.Attempts, f.other.FailedNo = 1, 1 })
	check("the other is not given up", RegularTry, func(f *facts) { f.other.Status = StatusPending })
	check("its backoff has passed", RegularTry, func(f *facts) { f.entry = unavailable(due(0)) })
	check("its backoff was ended", EarlyTry, func(f *facts) { f.entry = unavailable(dueNow) })
}

// Rules: OUT-2.5, OUT-2.6
func TestEarlyAndLastTries(t *testing.T) {
	as := func(try Try) func(*Settled) { return func(ev *Settled) { ev.Try = try } }
	ended := []change{idle, says("said so")}
	run(t, []row{
		{
			name: "an early try is not counted", policy: policy(), entry: sending(transients(19)), event: settled(TransientOutcome, as(EarlyTry)),
			changes: also(ended, status(StatusPending), due(2*time.Minute)),
		},
		{
			name: "an early try under a lowered limit", policy: policy(), entry: sending(transients(30)), event: settled(TransientOutcome, as(EarlyTry)),
			changes: also(ended, status(StatusPending), due(2*time.Minute)),
		},
		{
			name: "an early try that fails otherwise", policy: policy(), entry: sending(transients(3)), event: settled(Definitive, as(EarlyTry)),
			changes: also(ended, status(StatusPending), attempts(2), failedNo(2), due(20*time.Second)),
		},
		{
			name: "a last try", policy: policy(), entry: sending(), event: settled(TransientOutcome, as(LastTry)),
			changes: also(ended, status(StatusError), reason(ReasonUnreachable), transients(1)),
		},
		{name: "a last try with a ledger", policy: policy(ledgered), entry: sending(), event: settled(TransientOutcome, as(LastTry)), effect: Probe},
		{
			name: "a last try that reaches the receiver", policy: policy(), entry: sending(), event: settled(Definitive, as(LastTry)),
			changes: also(ended, status(StatusPending), attempts(2), failedNo(2), due(20*time.Second)),
		},
		{
			name: "a last try during a pause", policy: policy(), entry: aside(sending(idle, transients(1)), from(StatusError)), event: Unparked{},
			changes: []change{taken, status(StatusError), reason(ReasonUnreachable)},
		},
		{name: "a sweep", policy: policy(), entry: unavailable(), event: Hurried{}, changes: []change{dueNow}},
		{name: "a sweep of a due entry", policy: policy(), entry: unavailable(due(0)), event: Hurried{}, refusal: WrongState},
		{name: "a sweep of a failed entry", policy: policy(), entry: unavailable(attempts(1), failedNo(1)), event: Hurried{}, refusal: WrongState},
	})
}
