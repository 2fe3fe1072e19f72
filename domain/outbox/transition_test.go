package outbox

import (
	"strings"
	"testing"
	"time"
)

// A send begins, and nothing but a send begins a number.
// Rules: OUT-13.1
func TestOnlyASendBeginsAnAttemptNumber(t *testing.T) {
	stage := StageOut{Token: "t9", Deliverer: "exec", PeerID: "p9"}
	staged := func(e *Entry) {
		e.Status, e.SendToken, e.Deliverer, e.PeerID, e.NextAttemptAt = StatusDelivering, "t9", "exec", "p9", time.Time{}
	}
	minted := func(e *Entry) { e.AttemptNo++; e.LastAttemptAt = at() }
	run(t, []row{
		{"pending, at once", policy(), pending(), stage, []change{staged, minted}, Store, nil},
		{"pending, due", policy(), pending(due(0)), stage, []change{staged, minted}, Store, nil},
		{"pending, a failure behind it", policy(), sending(idle, status(StatusPending), failedNo(2)), stage, []change{staged, minted}, Store, nil},
		{"pending, an outage behind it", policy(), sending(idle, status(StatusPending), transients(1)), stage,
			[]change{staged, func(e *Entry) { e.LastAttemptAt = at() }}, Store, nil},
		{"pending, not due", policy(), pending(due(1)), stage, nil, Store, WrongState},
		{"pending, due beyond every delay", policy(), pending(due(hour + 1)), stage, []change{staged, minted}, Store, nil},
		{"prior attempt pending, due", policy(), waiting(), stage, []change{staged}, Store, nil},
		{"prior attempt pending, not due", policy(), waiting(due(1)), stage, nil, Store, WrongState},
		{"unknown", policy(), verifying(), stage, nil, Store, WrongState},
		{"unknown, with a verifier", policy(verifiable, ledgered), verifying(), stage, nil, Store, WrongState},
		{"unknown, idempotent", policy(idempotent), verifying(passes(39)), stage, []change{staged}, Store, nil},
		{"unknown, idempotent, not due", policy(idempotent), verifying(due(1)), stage, nil, Store, WrongState},
		{"unknown, idempotent, at the bound", policy(idempotent), verifying(passes(40)), stage, nil, Store, WrongState},
		{"unknown, prior attempt pending", policy(verifiable), waiting(unknown), stage, nil, Store, WrongState},
		{"unknown, prior attempt pending, idempotent", policy(idempotent), waiting(unknown), stage, []change{staged}, Store, nil},
		{"restored", policy(verifiable), pending(unknown), stage, nil, Store, WrongState},
		{"sending", policy(idempotent), sending(), stage, nil, Store, WrongState},
		{"error", policy(idempotent), errored(), stage, nil, Store, WrongState},
		{"error, unknown", policy(idempotent), doubted(), stage, nil, Store, WrongState},
		{"parked", policy(), aside(pending()), stage, nil, Store, WrongState},
		{"parked, was verifying", policy(idempotent), aside(verifying()), stage, nil, Store, WrongState},
		{"unparked while its send runs", policy(idempotent), sending(status(StatusVerifying)), stage, nil, Store, WrongState},
	})
}

// What a send comes to.
// Rules: OUT-13.2, OUT-13.10
func TestEachOutcomeLeadsToItsState(t *testing.T) {
	finish := Finish
	run(t, []row{
		{"delivered", policy(), sending(), settled(Delivered), nil, finish, nil},
		{"delivered, the ledger is not asked", policy(ledgered), sending(), settled(Delivered), nil, finish, nil},
		{"delivered at second hand", policy(idempotent), sending(unknown), settled(Delivered), nil, finish, nil},
		{"ambiguous", policy(), sending(passes(7)), settled(UnknownOutcome),
			[]change{idle, unknown, says("said so"), status(StatusVerifying), passes(0), due(3 * time.Second)}, Store, nil},
		{"prior attempt pending", policy(), sending(), settled(PriorPending),
			[]change{idle, says("said so"), due(15 * time.Second), func(e *Entry) { e.PriorSince = at() }}, Store, nil},
		{"prior attempt pending still", policy(), with(waiting(), func(e *Entry) { e.SendToken = token }), settled(PriorPending),
			[]change{idle, says("said so"), due(15 * time.Second)}, Store, nil},
		{"prior attempt pending, unknown", policy(), sending(unknown, passes(39)), settled(PriorPending),
			[]change{idle, says("said so"), due(15 * time.Second), func(e *Entry) { e.PriorSince = at() }}, Store, nil},
		{"transient", policy(), sending(), settled(TransientOutcome),
			[]change{idle, says("said so"), status(StatusPending), transients(1), due(10 * time.Second)}, Store, nil},
		{"transient, the 19th", policy(), sending(transients(18)), settled(TransientOutcome),
			[]change{idle, says("said so"), status(StatusPending), transients(19), due(2 * time.Minute)}, Store, nil},
		{"transient, the 20th", policy(), sending(transients(19)), settled(TransientOutcome),
			[]change{idle, says("said so"), status(StatusError), reason(ReasonUnreachable), transients(20)}, Store, nil},
		{"transient, the 20th, while the receiver may still admit it", policy(), waiting(transients(19), func(e *Entry) { e.SendToken = token }), settled(TransientOutcome),
			[]change{idle, unknown, notPrior, says("said so"), status(StatusError), reason(ReasonUnreachable), transients(20), dueNow}, Store, nil},
		{"definitive", policy(), sending(attempts(0)), settled(Definitive),
			[]change{idle, says("said so"), status(StatusPending), attempts(1), failedNo(2), due(10 * time.Second)}, Store, nil},
		{"definitive, the 4th", policy(), sending(attempts(3)), settled(Definitive),
			[]change{idle, says("said so"), status(StatusPending), attempts(4), failedNo(2), due(80 * time.Second)}, Store, nil},
		{"definitive, the 5th", policy(), sending(attempts(4)), settled(Definitive),
			[]change{idle, says("said so"), status(StatusError), reason(ReasonFailed), attempts(5), failedNo(2)}, Store, nil},
		{"pointless", policy(), sending(attempts(0)), settled(PointlessOutcome),
			[]change{idle, says("said so"), status(StatusError), reason(ReasonRefused), attempts(1), failedNo(2)}, Store, nil},
		{"asked again, ambiguous", policy(), with(waiting(), func(e *Entry) { e.SendToken = token }), settled(UnknownOutcome),
			[]change{idle, unknown, notPrior, says("said so"), status(StatusVerifying), due(3 * time.Second)}, Store, nil},
		{"asked again, definitive", policy(), with(waiting(), func(e *Entry) { e.SendToken = token }), settled(Definitive),
			[]change{idle, notPrior, says("said so"), status(StatusPending), attempts(2), failedNo(2), due(20 * time.Second)}, Store, nil},
	})
}

// A repeated send of an unknown entry is one pass of finding out, and no
// failure of it proves that the first one failed.
// Rules: OUT-13.2, OUT-15.16
func TestRepeatedSendCountsAsAVerification(t *testing.T) {
	var rows []row
	for name, o := range map[string]Outcome{"ambiguous": UnknownOutcome, "transient": TransientOutcome, "definitive": Definitive, "pointless": PointlessOutcome} {
		rows = append(rows,
			row{name, policy(idempotent), sending(unknown, passes(1)), settled(o),
				[]change{idle, says("said so"), status(StatusVerifying), passes(2), due(6 * time.Second)}, Store, nil},
			row{name + ", asked for time", policy(idempotent), sending(unknown, passes(1)), settled(o, after(30*time.Minute)),
				[]change{idle, says("said so"), status(StatusVerifying), passes(2), due(30 * time.Minute)}, Store, nil},
			row{name + ", the 39th", policy(idempotent), sending(unknown, passes(38)), settled(o),
				[]change{idle, says("said so"), status(StatusVerifying), passes(39), due(2 * time.Minute)}, Store, nil},
			row{name + ", the 40th", policy(idempotent), sending(unknown, passes(39)), settled(o),
				[]change{idle, says("said so"), status(StatusError), passes(40), reason(ReasonUnverifiable), postponed(policy(idempotent))}, Store, nil},
			row{name + ", parked, the 40th", policy(idempotent), aside(sending(unknown, passes(39))), settled(o),
				[]change{idle, says("said so"), from(StatusError), passes(40)}, Store, nil})
	}
	run(t, rows)
}

// A receiver that asks for time gets it, an hour at most, and never at a bound.
// Rules: OUT-13.2
func TestRetryAfterIsHonoredUpToAnHour(t *testing.T) {
	failure := []change{idle, says("said so"), status(StatusPending), attempts(2), failedNo(2)}
	fault := []change{idle, says("said so"), status(StatusPending), transients(1)}
	run(t, []row{
		{"shorter than the backoff", policy(), sending(), settled(Definitive, after(time.Second)), also(failure, due(20*time.Second)), Store, nil},
		{"longer than the backoff", policy(), sending(), settled(Definitive, after(7*time.Minute)), also(failure, due(7*time.Minute)), Store, nil},
		{"an hour", policy(), sending(), settled(TransientOutcome, after(hour)), also(fault, due(hour)), Store, nil},
		{"more than an hour", policy(), sending(), settled(TransientOutcome, after(hour+1)), also(fault, due(hour)), Store, nil},
		{"before now", policy(), sending(), settled(TransientOutcome, after(-hour)), also(fault, due(10*time.Second)), Store, nil},
		{"at the bound", policy(), sending(attempts(4)), settled(Definitive, after(hour)),
			[]change{idle, says("said so"), status(StatusError), reason(ReasonFailed), attempts(5), failedNo(2)}, Store, nil},
	})
}

// Of late results, only a delivery of the current attempt counts, and only if the
// outcome is unknown.
// Rules: OUT-5.4, OUT-13.2
func TestOnlyALateDeliveryOfTheCurrentAttemptCounts(t *testing.T) {
	finish := Finish
	other := func(ev *Settled) { ev.Token = "t0" }
	old := func(ev *Settled) { ev.AttemptNo = 1 }
	rows := []row{
		{"delivered, verifying", policy(), verifying(), settled(Delivered, other), nil, finish, nil},
		{"delivered, verifying, known", policy(), verifying(known), settled(Delivered, other), nil, finish, nil},
		{"delivered, error, unknown", policy(), doubted(), settled(Delivered), nil, finish, nil},
		{"delivered, parked, was verifying", policy(), aside(verifying()), settled(Delivered), nil, finish, nil},
		{"delivered, parked, was verifying, known", policy(), aside(verifying(known)), settled(Delivered), nil, finish, nil},
		{"delivered, sent again", policy(idempotent), sending(unknown), settled(Delivered, other), nil, finish, nil},
		{"delivered, another send runs", policy(), sending(), settled(Delivered, other), nil, Store, Late},
		{"delivered, error", policy(), errored(), settled(Delivered), nil, Store, Late},
		{"delivered, pending", policy(), sending(idle, status(StatusPending)), settled(Delivered), nil, Store, Late},
		{"delivered, no token at all", policy(), sending(idle, status(StatusPending)), Settled{AttemptNo: 2, Outcome: Delivered}, nil, Store, Late},
	}
	for name, e := range map[string]Entry{
		"verifying": verifying(), "error": doubted(), "sending": sending(), "unparked": sending(status(StatusVerifying)), "parked": aside(verifying()),
	} {
		rows = append(rows, row{"delivered, an earlier number, " + name, policy(idempotent), e, settled(Delivered, old), nil, Store, Late})
		for _, o := range []Outcome{UnknownOutcome, PriorPending, TransientOutcome, Definitive, PointlessOutcome} {
			rows = append(rows,
				row{"failed, " + name, policy(idempotent), e, settled(o, other), nil, Store, Late},
				row{"failed, an earlier number, " + name, policy(idempotent), e, settled(o, old), nil, Store, Late})
		}
	}
	run(t, rows)
}

// A send whose worker has died may have arrived.
// Rules: OUT-13.3
func TestRecoveredSendHasAnUnknownOutcome(t *testing.T) {
	lost := []change{idle, unknown, says("the worker was lost in the attempt that began at 2027-01-15T07:59:00Z")}
	verify := also(lost, status(StatusVerifying))
	run(t, []row{
		{"sending", policy(), sending(passes(9)), Recovered{}, also(verify, passes(0)), Store, nil},
		{"sending, with a ledger", policy(ledgered), sending(attempts(4)), Recovered{}, verify, Store, nil},
		{"asking again", policy(), with(waiting(), func(e *Entry) { e.SendToken = token }), Recovered{}, also(verify, notPrior), Store, nil},
		{"sent again", policy(idempotent), sending(unknown, passes(3)), Recovered{}, also(verify, passes(4)), Store, nil},
		{"sent again, the 40th", policy(idempotent, ledgered), sending(unknown, passes(39)), Recovered{}, also(verify, passes(40)), Store, nil},
		{"sent again, past a lower bound", policy(idempotent), sending(unknown, passes(60)), Recovered{}, also(verify, passes(40)), Store, nil},
		{"parked", policy(), aside(sending()), Recovered{}, also(lost, from(StatusVerifying)), Store, nil},
		{"unparked", policy(), sending(status(StatusVerifying)), Recovered{}, verify, Store, nil},
		{"pending", policy(), pending(), Recovered{}, nil, Store, WrongState},
		{"prior attempt pending", policy(), waiting(), Recovered{}, nil, Store, WrongState},
		{"verifying", policy(), verifying(), Recovered{}, nil, Store, WrongState},
		{"error", policy(), errored(), Recovered{}, nil, Store, WrongState},
		{"parked, was pending", policy(), aside(pending()), Recovered{}, nil, Store, WrongState},
	})
}

// An entry that cannot be read can only be dismissed.
// Rules: OUT-12.1
func TestUnreadableEntryCanOnlyBeDismissed(t *testing.T) {
	ledger := Ledger{Last: Answer{State: "ADMITTED"}}
	wired := policy(verifiable, ledgered, idempotent)
	for name, e := range map[string]Entry{
		"pending": unreadable(pending()), "sending": unreadable(sending()), "sent again": unreadable(sending(unknown)),
		"verifying": unreadable(verifying()), "error": unreadable(doubted()), "parked": unreadable(aside(sending())),
	} {
		run(t, []row{
			{name + ", stage out", wired, e, StageOut{Token: "t"}, nil, Store, WrongState},
			{name + ", delivered", wired, e, settled(Delivered), nil, Store, WrongState},
			{name + ", failed", wired, e, settled(Definitive), nil, Store, WrongState},
			{name + ", recovered", wired, e, Recovered{}, nil, Store, WrongState},
			{name + ", verified", wired, e, Verified{Verdict: VerdictDelivered, Ledger: &ledger}, nil, Store, WrongState},
			{name + ", no verifier", wired, e, Verified{NoVerifier: true, Ledger: &ledger}, nil, Store, WrongState},
			{name + ", retried", wired, e, Retried{Resend: true}, nil, Store, WrongState},
			{name + ", swept", wired, e, Swept{Ledger: ledger}, nil, Store, WrongState},
			{name + ", reached", wired, e, Reached{}, nil, Store, WrongState},
			{name + ", parked", wired, e, Parked{Reason: "flip"}, nil, Store, WrongState},
			{name + ", unparked", wired, e, Unparked{}, nil, Store, WrongState},
		})
	}
}

// An unknown event changes nothing.
// See OUT-13.
func TestUnknownEventPanics(t *testing.T) {
	defer func() {
		if text, _ := recover().(string); !strings.Contains(text, "no such event") {
			t.Errorf("nobody panicked: %q", text)
		}
	}()
	_, _, err := policy().Next(pending(), nil, at())
	t.Error(err)
}
