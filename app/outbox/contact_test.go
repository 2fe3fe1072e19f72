package outbox

import (
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/domain/evidence"
)

// The first answer after the start gives a try to the entries with an unknown outcome, also if the store fails then.
// So does the first answer after the pause.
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
		wait(5 * time.Minute)
		r.accept(again, "s", "text")
		wait(5 * time.Second)
		stop()
		if r.left(again) != 0 || r.peer.times(lost) != 1 {
			r.Errorf("%d are left, it was sent %d times", r.left(again), r.peer.times(lost))
		}
	})
}

// givenUpRig is a worker on an idempotent route, and a prompt of the session "down" that it has given up.
type givenUpRig struct {
	*rig
	worker     *Service
	id         string
	sends      atomic.Int32 // of that prompt, since it was given up
	isRepaired atomic.Bool
}

// withGivenUpPrompt runs fn when the prompt is an hour old. A full round has five verifications.
func withGivenUpPrompt(t *testing.T, fn func(r *givenUpRig)) {
	t.Helper()
	bubble(t, func(base *rig) {
		r := &givenUpRig{rig: base}
		r.worker = r.service(Options{Routes: []Route{{Idempotent: true}}, Config: Config{Tick: 10 * time.Second, MaxVerifyAttempts: 5}})
		defer r.runBy(r.worker, func(ctx ctx, workspace, session string, e Entry) error {
			if session != "down" || r.isRepaired.Load() {
				return r.peer.deliver(ctx, workspace, session, e)
			}
			r.sends.Add(1)
			return Ambiguous(errCut)
		})()

		r.id = r.accept(r.worker, "down", "text")
		wait(time.Hour)
		r.sends.Store(0)
		fn(r)
	})
}

// serveOther accepts a prompt for a healthy session, and lets a minute pass.
func (r *givenUpRig) serveOther() {
	r.accept(r.worker, "healthy", "text")
	wait(time.Minute)
}

func (r *givenUpRig) wantSends(want int32, when string) {
	r.Helper()
	if got, status := r.sends.Load(), r.entry(r.worker, r.id).Status; got != want || status != StatusError {
		r.Errorf("%s, the prompt is %s after %d sends; want error after %d", when, status, got, want)
	}
}

// Rules: OUT-13.5, OUT-14.8
func TestAGivenUpPromptGetsOneTryAndThenAPause(t *testing.T) {
	withGivenUpPrompt(t, func(r *givenUpRig) {
		r.wantSends(0, "without an answer")
		for range 15 {
			r.serveOther()
		}
		r.wantSends(1, "during the pause")

		wait(time.Minute)
		r.wantSends(1, "without an answer after the pause")
		r.serveOther()
		r.wantSends(2, "after the next answer")

		r.isRepaired.Store(true)
		wait(20 * time.Minute)
		r.serveOther()
		if left, arrivals := r.left(r.worker), r.peer.times(r.id); left != 0 || arrivals != 1 {
			r.Errorf("after the session's return, %d prompts are left, and its own has arrived %d times", left, arrivals)
		}
	})
}

// Rules: OUT-13.5, OUT-14.4
func TestOnlyADeliveryIsAnAnswerToASend(t *testing.T) {
	for name, failure := range map[string]error{
		"refused": Pointless(errCut), "failed": errCut, "pending": PriorAttemptPending(errCut),
		"transient": Transient(errCut), "unknown": Ambiguous(errCut),
	} {
		t.Run(name, func(t *testing.T) {
			withGivenUpPrompt(t, func(r *givenUpRig) {
				r.peer.refuse(failure)
				r.serveOther()
				r.wantSends(0, "after a failure")
			})
		})
	}
}

// Rules: OUT-14.8
func TestAnOutageEndsNoPause(t *testing.T) {
	withGivenUpPrompt(t, func(r *givenUpRig) {
		r.serveOther()

		r.peer.refuse(Ambiguous(errCut))
		for range 5 {
			r.serveOther()
		}
		r.peer.refuse(nil)
		r.serveOther()

		r.wantSends(1, "after the outage")
		if left := r.left(r.worker); left != 1 {
			r.Errorf("%d prompts are left; want those of the outage delivered", left)
		}
	})
}

// Rules: OUT-14.11
func TestSweepsIgnoreThePauseAndGiveAFullRound(t *testing.T) {
	withGivenUpPrompt(t, func(r *givenUpRig) {
		r.serveOther()

		_, err := r.worker.SweepWorkspaceUnverifiable(r.Context(), "w")
		r.must(err)
		wait(3 * time.Minute)
		r.wantSends(1+5, "after one sweep")

		_, err = r.worker.SweepWorkspace(r.Context(), "w")
		r.must(err)
		wait(3 * time.Minute)
		r.wantSends(1+5+5, "after two sweeps")
	})
}

// Rules: OUT-14.9
func TestATryThatCouldNotBeStoredIsNotUsedUp(t *testing.T) {
	withGivenUpPrompt(t, func(r *givenUpRig) {
		r.accept(r.worker, "healthy", "text")
		wait(time.Second)
		r.store.fail(opLane, failure{times: math.MaxInt})
		wait(time.Minute)
		r.wantSends(0, "while the store fails")

		r.store.fail(opLane, failure{})
		wait(time.Minute)
		r.wantSends(1, "after the store's return")
	})
}

// Rules: OUT-14.9
func TestAWorkerTriesThePromptsThatAnotherHasGivenUp(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		r.accept(s, "healthy", "text")
		stop := r.run(s)
		wait(time.Minute)
		stop()
		r.unverifiable(r.service(Options{}), "lost")

		defer r.run(s)()
		wait(4 * time.Minute)
		r.accept(s, "healthy", "text")
		wait(5 * time.Second)
		if left := r.left(s); left != 0 {
			r.Errorf("%d prompts are left", left)
		}
	})
}

// Rules: OUT-14.8
func TestTheOutagesThatAPromptCausesGiveItOnlyItsTries(t *testing.T) {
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

// Rules: OUT-14.9, OUT-15.13
func TestATryAwaitsTheSecondCheckThatProvesAnAbsence(t *testing.T) {
	bubble(t, func(r *rig) {
		id := r.unverifiable(r.service(Options{}), "lost")
		s := r.service(Options{Routes: []Route{{Verifier: &twoCheckVerifier{}}}})
		r.accept(s, "healthy", "text")
		defer r.run(s)()

		wait(time.Minute)
		if left, sends := r.left(s), r.peer.times(id); left != 0 || sends != 2 {
			r.Errorf("%d prompts are left, and the absent one was sent %d times", left, sends)
		}
	})
}

// twoCheckVerifier finds no prompt. Like that of opencode, it says so only at a second check.
type twoCheckVerifier struct{ firstMiss time.Time }

func (*twoCheckVerifier) Kind() string { return "" }

func (v *twoCheckVerifier) Verify(ctx, Entry) (Verdict, error) {
	const gap = 30 * time.Second
	if v.firstMiss.IsZero() {
		v.firstMiss = time.Now()
	}
	if time.Since(v.firstMiss) < gap {
		return VerdictInconclusive, &evidence.FirstMissError{Reason: errCut, Gap: gap}
	}
	return VerdictAbsent, nil
}
