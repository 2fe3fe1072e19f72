package outbox

import (
	"testing"
	"time"
)

// What a verification comes to.
// Rules: OUT-13.3, OUT-13.10
func TestEachVerdictLeadsToItsState(t *testing.T) {
	delivered, absent := Verified{Verdict: VerdictDelivered}, Verified{Verdict: VerdictAbsent, Err: "404"}
	vague, nobody := Verified{Err: "unreachable"}, Verified{Verdict: VerdictDelivered, NoVerifier: true}
	finish := Finish
	p := policy(verifiable)
	run(t, []row{
		{"delivered", p, verifying(), delivered, nil, finish, nil},
		{"delivered, parked", p, aside(verifying()), delivered, nil, finish, nil},
		{"delivered, prior attempt pending", p, waiting(unknown), delivered, nil, finish, nil},
		{"absent", p, verifying(), absent, []change{known, says("404"), status(StatusPending), attempts(2), failedNo(2), due(20 * time.Second)}, Store, nil},
		{"absent, without a word", p, verifying(), Verified{Verdict: VerdictAbsent},
			[]change{known, says("the receiver does not have it"), status(StatusPending), attempts(2), failedNo(2), due(20 * time.Second)}, Store, nil},
		{"absent, the 4th", p, verifying(attempts(3)), absent, []change{known, says("404"), status(StatusPending), attempts(4), failedNo(2), due(80 * time.Second)}, Store, nil},
		{"absent, the 5th", p, verifying(attempts(4)), absent, []change{known, says("404"), status(StatusError), reason(ReasonFailed), attempts(5), failedNo(2)}, Store, nil},
		{"absent, parked", p, aside(verifying()), absent, []change{known, says("404"), from(StatusPending), attempts(2), failedNo(2), due(20 * time.Second)}, Store, nil},
		{"absent, parked, the 5th", p, aside(verifying(attempts(4))), absent, []change{known, says("404"), from(StatusError), attempts(5), failedNo(2)}, Store, nil},
		{"absent, prior attempt pending", p, waiting(unknown), absent,
			[]change{known, notPrior, says("404"), status(StatusPending), attempts(2), failedNo(2), due(20 * time.Second)}, Store, nil},
		{"inconclusive", p, verifying(), vague, []change{says("unreachable"), passes(1), due(3 * time.Second)}, Store, nil},
		{"inconclusive, without a word", p, verifying(), Verified{}, []change{passes(1), due(3 * time.Second)}, Store, nil},
		{"inconclusive, no such verdict", p, verifying(), Verified{Verdict: 7}, []change{passes(1), due(3 * time.Second)}, Store, nil},
		{"inconclusive, prior attempt pending", p, waiting(unknown), vague,
			[]change{says("unreachable"), notPrior, status(StatusVerifying), passes(1), due(3 * time.Second)}, Store, nil},
		{"inconclusive, the 39th", p, verifying(passes(38)), vague, []change{says("unreachable"), passes(39), due(2 * time.Minute)}, Store, nil},
		{"inconclusive, the 40th", p, verifying(passes(39)), vague,
			[]change{says("unreachable"), status(StatusError), passes(40), reason(ReasonUnverifiable), postponed(p)}, Store, nil},
		{"inconclusive, past the bound", p, verifying(passes(40)), vague,
			[]change{says("unreachable"), status(StatusError), passes(40), reason(ReasonUnverifiable), postponed(p)}, Store, nil},
		{"inconclusive, parked", p, aside(verifying()), vague, []change{says("unreachable"), passes(1), due(3 * time.Second)}, Store, nil},
		{"inconclusive, parked, the 40th", p, aside(verifying(passes(39))), vague,
			[]change{says("unreachable"), from(StatusError), passes(40)}, Store, nil},
		{"no verifier", policy(), verifying(), nobody, []change{status(StatusError), reason(ReasonNoVerifier)}, Store, nil},
		{"no verifier, not marked", policy(), verifying(known), nobody, []change{unknown, status(StatusError), reason(ReasonNoVerifier)}, Store, nil},
		{"no verifier, parked", policy(), aside(verifying()), nobody, []change{from(StatusError)}, Store, nil},
	})
}

// An entry is not verified while it is being sent, or if its outcome is known.
// Rules: OUT-13.4
func TestOnlyAnOpenUnknownOutcomeIsVerified(t *testing.T) {
	var rows []row
	for _, ev := range []Verified{{}, {Verdict: VerdictDelivered}, {Verdict: VerdictAbsent}, {NoVerifier: true}} {
		for name, e := range map[string]Entry{
			"pending": pending(), "prior": waiting(), "error": errored(),
			"parked, was pending": aside(pending()), "parked, was asked about": aside(waiting()), "parked, error": aside(doubted(), from(StatusError)),
		} {
			rows = append(rows, row{name, policy(verifiable), e, ev, nil, Store, WrongState})
		}
		for name, e := range map[string]Entry{
			"sending": sending(), "sent again": sending(unknown), "parked, sending": aside(sending()), "unparked, sending": sending(status(StatusVerifying)),
		} {
			rows = append(rows, row{name, policy(verifiable), e, ev, nil, Store, Busy})
		}
	}
	run(t, rows)
}

// A person can retry an entry in error. If its outcome is unknown, it is verified
// first, unless the person says to send it again.
// Rules: OUT-8.2, OUT-13.5
func TestRetryVerifiesAnUnknownOutcomeUnlessToldToResend(t *testing.T) {
	fresh := []change{attempts(0), passes(0), transients(0), says(""), reason("")}
	again := also(fresh, status(StatusPending))
	verify := also(fresh, status(StatusVerifying))
	forced := also(again, known, failedNo(2))
	known := errored(passes(3), transients(4), reason("x"), due(hour))
	run(t, []row{
		{"known", policy(), known, Retried{}, also(again, dueNow), Store, nil},
		{"known, to be sent again", policy(verifiable), known, Retried{Resend: true}, also(again, dueNow), Store, nil},
		{"known, with a verifier", policy(verifiable), known, Retried{}, also(again, dueNow), Store, nil},
		{"unknown, and nothing can verify it", policy(), doubted(reason(ReasonNoVerifier)), Retried{}, nil, Store, NeedsConfirmation},
		{"unknown, only the worker has a verifier", policy(), doubted(), Retried{}, verify, Store, nil},
		{"unknown, to be sent again", policy(), doubted(reason(ReasonNoVerifier)), Retried{Resend: true}, forced, Store, nil},
		{"unknown, with a verifier", policy(verifiable), doubted(), Retried{}, verify, Store, nil},
		{"unknown, with a verifier, to be sent again", policy(verifiable), doubted(), Retried{Resend: true}, forced, Store, nil},
		{"unknown, idempotent", policy(idempotent), doubted(), Retried{}, verify, Store, nil},
		{"unknown, idempotent, to be sent again", policy(idempotent), doubted(), Retried{Resend: true}, forced, Store, nil},
	})
	var rows []row
	for name, e := range others(StatusError) {
		rows = append(rows, row{name, policy(verifiable), e, Retried{Resend: true}, nil, Store, WrongState})
	}
	run(t, rows)
}

// A receiver that answers again is asked about what could not be verified,
// and about nothing else.
// Rules: OUT-13.5
func TestReachedReceiverIsAskedOnlyAboutUnverifiedEntries(t *testing.T) {
	verify := []change{status(StatusVerifying), passes(0), reason("")}
	run(t, []row{
		{"unverifiable", policy(verifiable), doubted(), Reached{}, verify, Store, nil},
		{"no verifier then", policy(verifiable), doubted(reason(ReasonNoVerifier), due(hour)), Reached{}, also(verify, dueNow), Store, nil},
		{"idempotent", policy(idempotent), doubted(), Reached{}, verify, Store, nil},
		{"unreachable too often", policy(verifiable), doubted(reason(ReasonUnreachable), transients(20)), Reached{}, also(verify, transients(19)), Store, nil},
		{"the limit was lowered", policy(verifiable), doubted(transients(25)), Reached{}, verify, Store, nil},
		{"unreachable at times", policy(verifiable), doubted(transients(19)), Reached{}, verify, Store, nil},
		{"only the worker has a verifier", policy(), doubted(), Reached{}, verify, Store, nil},
		{"nobody to ask", policy(), doubted(reason(ReasonNoVerifier)), Reached{}, nil, Store, WrongState},
		{"known", policy(verifiable, idempotent), errored(), Reached{}, nil, Store, WrongState},
		{"parked, error", policy(verifiable), aside(doubted(), from(StatusError)), Reached{}, nil, Store, WrongState},
	})
	var rows []row
	for name, e := range others(StatusError) {
		rows = append(rows, row{name, policy(verifiable), e, Reached{}, nil, Store, WrongState})
	}
	run(t, rows)
}

// everything is an entry in each state that there is.
func everything() map[string]Entry {
	return map[string]Entry{
		"pending": pending(), "sending": sending(), "sent again": sending(unknown), "prior": waiting(), "verifying": verifying(),
		"unparked while sending": sending(status(StatusVerifying)), "error": errored(), "error, unknown": doubted(),
		"parked, was pending": aside(pending()), "parked, sending": aside(sending()), "parked, prior": aside(waiting()),
		"parked, was verifying": aside(verifying()), "parked, error": aside(sending(idle), from(StatusError)),
		"parked, error, unknown": aside(verifying(), from(StatusError)),
	}
}

// others is everything without what has a status.
func others(without string) map[string]Entry {
	all := everything()
	for name, e := range all {
		if e.Status == without {
			delete(all, name)
		}
	}
	return all
}
