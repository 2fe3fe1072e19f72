package outbox

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

// The first contact rearms the entries with an unknown outcome: once after the start, and once each
// time that the receiver answers again, also if the store fails then.
// Rules: OUT-13.5, OUT-14.4
func TestFirstContactVerifiesUnknownOutcomesAgain(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		lost := r.unverifiable(s, "lost")
		again := r.service(Options{Config: Config{MaxVerifyAttempts: 1}}) // restarted
		verdict := VerdictInconclusive
		again.SetVerifier(func(ctx, string, string, Entry) Verdict { return verdict })
		r.peer.refuse(Transient(errCut))
		r.accept(again, "s", "text")
		stop := r.run(again)
		wait(5 * time.Second)
		if r.entry(again, lost).Status != StatusError {
			r.Error("it was armed without a contact")
		}
		r.peer.refuse(nil)
		r.store.fail(opLane, failure{skip: 2, times: 1}) // take, settle, and then the sweep's
		wait(time.Minute)
		if e := r.entry(again, lost); e.Status != StatusError || e.VerifyAttempts != 1 {
			r.Errorf("after the contact it was %s with %d passes", e.Status, e.VerifyAttempts)
		}
		verdict = VerdictDelivered
		r.accept(again, "s", "text") // the verifier had not answered
		wait(5 * time.Second)
		stop()
		if r.left(again) != 0 || r.peer.times(lost) != 1 {
			r.Errorf("%d are left, it was sent %d times", r.left(again), r.peer.times(lost))
		}
	})
}

// Only a failure that may come from an outage gives its prompt a second chance, and it gives no other one.
// Rules: OUT-13.5, OUT-14.4
func TestOnlyUnreachabilityEarnsASecondChance(t *testing.T) {
	for name, c := range map[string]struct {
		answer error
		rearms bool
	}{
		"refused": {Pointless(errCut), false}, "failed": {errCut, false}, "pending": {PriorAttemptPending(errCut), false},
		"transient": {Transient(errCut), true}, "unknown": {Ambiguous(errCut), true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				s := r.service(Options{})
				r.accept(s, "s", "text")
				r.once(s, "s")
				s.takeRecoveries() // that of the first contact
				r.peer.stays(c.answer)
				r.accept(s, "s", "text")
				r.once(s, "s")
				r.peer.stays(nil)
				r.accept(s, "s", "another text")
				r.once(s, "s")
				if got := s.takeRecoveries()["w"]; got.IsEmpty() == c.rearms || got.CoversAll() {
					r.Errorf("the recovery is %+v", got)
				}
			})
		})
	}
}

// Rules: OUT-14.9
func TestAnUnansweredPromptGetsThreeMoreSendsAndArrivesOnceItsSessionAnswers(t *testing.T) {
	bubble(t, func(r *rig) {
		var sends atomic.Int32
		var isRepaired atomic.Bool
		s := r.service(Options{Routes: []Route{{Idempotent: true}}, Config: Config{Tick: 5 * time.Minute}})
		defer r.runBy(s, func(_ ctx, _, session string, _ Entry) error {
			if session != "down" || isRepaired.Load() {
				return nil
			}
			sends.Add(1)
			return Ambiguous(errCut)
		})()

		for _, session := range []string{"healthy", "down", "healthy", "healthy"} {
			r.accept(s, session, "text")
			wait(8 * time.Hour)
		}
		if got := sends.Load(); got != 1+40+3 {
			r.Errorf("it was sent %d times", got)
		}

		isRepaired.Store(true)
		r.accept(s, "down", "another text")
		wait(time.Hour)
		if left := r.left(s); left != 0 {
			r.Errorf("%d prompts are left after the session's return", left)
		}
	})
}

// Rules: OUT-14.11
func TestTheOutagesThatAPromptCausesGiveItNoMoreSends(t *testing.T) {
	bubble(t, func(r *rig) {
		const repeats = 8
		var crashes, upAt atomic.Int64
		deliver := func(_ ctx, _, session string, _ Entry) error {
			switch {
			case time.Now().Unix() < upAt.Load():
				return Transient(errCut)
			case session == "crashes":
				crashes.Add(1)
				upAt.Store(time.Now().Unix() + 30)
				return Ambiguous(errCut)
			}
			return nil
		}
		config := Config{Tick: 5 * time.Second, VerifyDelay: time.Minute, VerifyBackoff: 2 * time.Minute, MaxVerifyAttempts: repeats}
		s := r.service(Options{Routes: []Route{{Idempotent: true}}, Config: config})
		defer r.runBy(s, deliver)()

		id := r.accept(s, "crashes", "text")
		for n := range 250 {
			r.accept(s, fmt.Sprint("healthy-", n), "text")
			wait(7 * time.Second)
		}
		if e := r.entry(s, id); e.Status != StatusError || crashes.Load() > 1+repeats+3 {
			r.Errorf("the prompt is %s after %d crashes", e.Status, crashes.Load())
		}
	})
}
