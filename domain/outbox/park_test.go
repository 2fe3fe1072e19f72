package outbox

import (
	"testing"
	"time"
)

// An operator sets aside what is on its way, and it remembers what it was.
// Rules: OUT-13.6
func TestParkedEntryRemembersItsState(t *testing.T) {
	park := Parked{Reason: "flip"}
	set := func(was string) []change {
		return []change{status(StatusParked), reason("flip"), from(was), func(e *Entry) { e.ParkedError = e.LastError }}
	}
	run(t, []row{
		{"pending", policy(), pending(due(hour), says("refused")), park, set(StatusPending), Store, nil},
		{"sending", policy(), sending(), park, set(StatusDelivering), Store, nil},
		{"prior attempt pending", policy(), waiting(), park, set(StatusDelivering), Store, nil},
		{"verifying", policy(), verifying(due(hour)), park, set(StatusVerifying), Store, nil},
		{"unparked while sending", policy(), sending(status(StatusVerifying)), park, set(StatusVerifying), Store, nil},
		{"error", policy(), errored(), park, nil, Store, WrongState},
		{"error, unknown", policy(), doubted(), park, nil, Store, WrongState},
		{"parked", policy(), aside(pending(), reason("before")), park, nil, Store, WrongState},
	})
}

// A send that runs while its entry is parked counts as it would, and the
// entry stays parked for its operator's reason.
// Rules: OUT-13.6
func TestSendStillCountsIfItsEntryIsParked(t *testing.T) {
	finish := Finish
	failed := []change{idle, says("said so"), from(StatusPending), failedNo(2)}
	run(t, []row{
		{"delivered", policy(), aside(sending()), settled(Delivered), nil, finish, nil},
		{"ambiguous", policy(), aside(sending()), settled(UnknownOutcome),
			[]change{idle, unknown, says("said so"), from(StatusVerifying), due(3 * time.Second)}, Store, nil},
		{"definitive", policy(), aside(sending()), settled(Definitive), also(failed, attempts(2), due(20*time.Second)), Store, nil},
		{"definitive, the 5th", policy(), aside(sending(attempts(4))), settled(Definitive), also(failed, from(StatusError), attempts(5)), Store, nil},
		{"pointless", policy(), aside(sending()), settled(PointlessOutcome), also(failed, from(StatusError), attempts(2)), Store, nil},
		{"transient", policy(), aside(sending()), settled(TransientOutcome), also(failed, transients(1), failedNo(1), due(10*time.Second)), Store, nil},
		{"transient, the 20th", policy(), aside(sending(transients(19))), settled(TransientOutcome), also(failed, from(StatusError), transients(20), failedNo(1)), Store, nil},
		{"prior attempt pending", policy(), aside(sending()), settled(PriorPending),
			[]change{idle, says("said so"), due(15 * time.Second), func(e *Entry) { e.PriorSince = at() }}, Store, nil},
	})
}

// And the same after unpark.
// Rules: OUT-13.6
func TestSendStillCountsIfItsEntryIsUnparked(t *testing.T) {
	e := sending(status(StatusVerifying))
	failed := []change{idle, says("said so"), status(StatusPending), failedNo(2)}
	run(t, []row{
		{"delivered", policy(), e, settled(Delivered), nil, Finish, nil},
		{"ambiguous", policy(), e, settled(UnknownOutcome), []change{idle, unknown, says("said so"), due(3 * time.Second)}, Store, nil},
		{"definitive", policy(), e, settled(Definitive), also(failed, attempts(2), due(20*time.Second)), Store, nil},
		{"pointless", policy(), e, settled(PointlessOutcome), also(failed, status(StatusError), reason(ReasonRefused), attempts(2)), Store, nil},
		{"transient", policy(), e, settled(TransientOutcome), also(failed, transients(1), failedNo(1), due(10*time.Second)), Store, nil},
		{"prior attempt pending", policy(), e, settled(PriorPending),
			[]change{idle, says("said so"), status(StatusDelivering), due(15 * time.Second), func(e *Entry) { e.PriorSince = at() }}, Store, nil},
		{"sent again, definitive", policy(idempotent), sending(unknown, status(StatusVerifying)), settled(Definitive),
			[]change{idle, says("said so"), passes(1), due(3 * time.Second)}, Store, nil},
	})
}

// What was pending is pending again, what may have arrived is verified, and
// what was given up meanwhile stays given up.
// Rules: OUT-13.6
func TestUnparkedEntryReturnsToItsState(t *testing.T) {
	verify := []change{taken, dueNow, status(StatusVerifying)}
	run(t, []row{
		{"accepted under a hold", policy(), pending(status(StatusParked), from(StatusPending), reason("flip")), Unparked{},
			[]change{taken, status(StatusPending)}, Store, nil},
		{"was pending", policy(), aside(pending(due(hour), says("refused"))), Unparked{}, []change{taken, dueNow, status(StatusPending)}, Store, nil},
		{"was verifying", policy(), aside(verifying(due(hour), passes(7))), Unparked{}, verify, Store, nil},
		{"was verifying, came out absent", policy(), aside(verifying(known, due(hour)), from(StatusPending)), Unparked{},
			[]change{taken, dueNow, status(StatusPending)}, Store, nil},
		{"sending", policy(), aside(sending()), Unparked{}, []change{taken, status(StatusVerifying)}, Store, nil},
		{"sent again", policy(), aside(sending(unknown)), Unparked{}, []change{taken, status(StatusVerifying)}, Store, nil},
		{"prior attempt pending", policy(), aside(waiting(passes(39))), Unparked{}, also(verify, unknown, notPrior, passes(0)), Store, nil},
		{"prior attempt pending, unknown", policy(), aside(waiting(unknown, passes(39))), Unparked{}, also(verify, notPrior), Store, nil},
		{"given up", policy(), aside(sending(idle, attempts(5)), from(StatusError)), Unparked{}, []change{taken, status(StatusError), reason(ReasonFailed)}, Store, nil},
		{"given up, unknown", policy(), aside(verifying(passes(40)), from(StatusError)), Unparked{},
			[]change{taken, status(StatusError), reason(ReasonUnverifiable)}, Store, nil},
	})
	var rows []row
	for name, e := range others(StatusParked) {
		rows = append(rows, row{name, policy(), e, Unparked{}, nil, Store, WrongState})
	}
	run(t, rows)
}

func TestAnErrorIsARefusalOnlyBelowBothLimits(t *testing.T) {
	p := Policy{Config: Config{MaxAttempts: 3, MaxTransientFailures: 5}}
	for _, c := range []struct {
		attempts, transientFails int
		want                     string
	}{{2, 4, ReasonRefused}, {3, 0, ReasonFailed}, {1, 5, ReasonFailed}, {0, 0, ReasonFailed}} {
		if got := p.inferErrorReason(Entry{Attempts: c.attempts, TransientFails: c.transientFails}); got != c.want {
			t.Errorf("after %d attempts and %d transient failures: got %q, want %q", c.attempts, c.transientFails, got, c.want)
		}
	}
}
