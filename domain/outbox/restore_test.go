package outbox

import (
	"testing"
	"time"
)

func asked(last, next string) Verified {
	return Verified{NoVerifier: true, Ledger: &Ledger{Last: Answer{State: last}, Next: Answer{State: next}}}
}

// A restored entry is verified before it is sent. If it is absent, that is not a
// failure.
// Rules: OUT-19.1
func TestRestoredEntryIsVerifiedBeforeItIsSent(t *testing.T) {
	was := pending(unknown, attempts(4))
	run(t, []row{
		{"unparked", policy(), aside(was), Unparked{}, []change{taken, status(StatusPending)}, Store, nil},
		{"delivered", policy(verifiable), was, Verified{Verdict: VerdictDelivered}, nil, Finish, nil},
		{"absent", policy(verifiable), was, Verified{Verdict: VerdictAbsent}, []change{known}, Store, nil},
		{"absent at the second look", policy(verifiable), with(was, passes(1)), Verified{Verdict: VerdictAbsent}, []change{known, passes(0)}, Store, nil},
		{"no verdict", policy(verifiable), was, Verified{Err: "no"}, []change{passes(1), says("no"), due(3 * time.Second)}, Store, nil},
		{"no verdict, the last", policy(verifiable), with(was, passes(39)), Verified{},
			[]change{passes(40), status(StatusError), reason(ReasonUnverifiable), postponed(policy(verifiable))}, Store, nil},
		{"ledger, not asked yet", policy(ledgered), was, Verified{NoVerifier: true}, nil, Probe, nil},
		{"ledger, delivered", policy(ledgered), was, asked("FAILED", "ADMITTED"), nil, Finish, nil},
		{"ledger, no row", policy(ledgered), was, asked("", ""), []change{known}, Store, nil},
		{"ledger, failed", policy(ledgered), was, asked("", "FAILED"), []change{known}, Store, nil},
		{"ledger, undecided", policy(ledgered), was, asked("", "LEDGERED"), []change{passes(1), due(15 * time.Second)}, Store, nil},
		{"ledger, out of reach", policy(ledgered), was, Verified{NoVerifier: true, Ledger: &Ledger{Last: Answer{Failed: true}}},
			[]change{passes(1), due(15 * time.Second)}, Store, nil},
		{"sent without a look", policy(verifiable), was, StageOut{Token: token}, nil, Store, WrongState},
	})
	for name, c := range map[string]struct {
		p       Policy
		unknown bool
	}{"nobody can look": {policy(), false}, "idempotent": {policy(idempotent), true}} {
		next, _, err := c.p.Next(was, StageOut{Token: token}, at())
		if err != nil || next.Unknown != c.unknown || next.AttemptNo != was.AttemptNo+1 {
			t.Errorf("%s: %+v, %v", name, next, err)
		}
	}
}
