package outbox

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/domain/evidence"
	"github.com/tundish-go/tundish/ports/storage"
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

// Rules: OUT-14.9
func TestCancellingDeliverOnceDoesNotCutATryShort(t *testing.T) {
	bubble(t, func(r *rig) {
		id := r.unverifiable(r.service(Options{}), "lost")
		s := r.service(Options{Routes: []Route{{Verifier: &twoCheckVerifier{}}}, Config: Config{MaxVerifyAttempts: 1}})
		_, err := s.SweepWorkspaceUnverifiable(r.Context(), "w")
		r.must(err)

		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		s.DeliverOnce(ctx, "w", "lost", r.peer.deliver)
		if status := r.entry(s, id).Status; status != StatusPending {
			r.Errorf("the absent prompt is %s, want pending", status)
		}
	})
}

// Rules: OUT-14.9
func TestTheWaitForASecondCheckKeepsTheLeaseAndEndsWithTheDrain(t *testing.T) {
	bubble(t, func(r *rig) {
		id := r.unverifiable(r.service(Options{}), "lost")
		config := Config{LeaseTTL: 3 * time.Second}
		s := r.service(Options{Routes: []Route{{Verifier: &twoCheckVerifier{}}}, Config: config, Drain: time.Second})
		r.accept(s, "healthy", "text")
		stop := r.run(s)
		wait(5 * time.Second)

		defer r.run(r.service(Options{Config: config}))()
		wait(15 * time.Second)
		if status := r.entry(s, id).Status; status != StatusVerifying {
			r.Errorf("during the wait, the prompt is %s, want verifying", status)
		}

		began := time.Now()
		stop()
		if took := time.Since(began); took > time.Second {
			r.Errorf("the worker took %v to stop", took)
		}

		wait(time.Minute)
		if left := r.left(s); left != 0 {
			r.Errorf("%d prompts are left; want the other worker to take over the try", left)
		}
	})
}

// The new receiver's verdict absent is an answer, although it proves nothing about the prompt.
// Rules: OUT-14.8, OUT-16.12
func TestPromptsOfAnEarlierReceiverDoNotKeepTryingEachOther(t *testing.T) {
	bubble(t, func(r *rig) {
		const prompts, round = 3, 2
		config := Config{Tick: time.Minute, MaxVerifyAttempts: round}
		routeTo := func(receiver string) []Route {
			return []Route{{Deliverer: Deliverer(r.peer.deliver), Receiver: receiver}}
		}

		earlier := r.service(Options{Routes: routeTo("old"), Config: config})
		r.peer.refuse(Ambiguous(errCut))
		for i := range prompts {
			r.accept(earlier, fmt.Sprint(i), "text")
			earlier.DeliverOnce(r.Context(), "w", fmt.Sprint(i), nil)
		}
		r.peer.refuse(nil)

		var verifications atomic.Int32
		s := r.service(Options{Routes: routeTo("new"), Config: config})
		s.SetVerifier(func(ctx, string, string, Entry) Verdict {
			verifications.Add(1)
			return VerdictAbsent
		})
		defer r.runBy(s, nil)()

		wait(day)
		if got, sends := verifications.Load(), len(r.peer.all()); got > prompts*(round+1) || sends != 0 {
			r.Errorf("%d verifications and %d sends; want a round and one try for each prompt, and no send", got, sends)
		}
	})
}

// errorReads is a store that counts the entries in error that are read from it.
type errorReads struct {
	storage.Outbox
	entries atomic.Int64
}

func (s *errorReads) ViewOutbox(ctx ctx, fn func(storage.OutboxReader) error) error {
	return s.Outbox.ViewOutbox(ctx, func(r storage.OutboxReader) error { return fn(errorReader{r, s}) })
}

type errorReader struct {
	storage.OutboxReader
	store *errorReads
}

func (r errorReader) Entries(query storage.EntryQuery) ([]Entry, error) {
	entries, err := r.OutboxReader.Entries(query)
	if query.Status == StatusError {
		r.store.entries.Add(int64(len(entries)))
	}
	return entries, err
}

// Rules: OUT-14.9
func TestReviewsReadFewPromptsEachSecondAndNoneThatCannotBeTried(t *testing.T) {
	const rejected, seconds, perSecond = 1000, 30, 100
	for name, c := range map[string]struct {
		route              Route
		minReads, maxReads int64
	}{
		"idempotent": {route: Route{Idempotent: true}, minReads: 2 * rejected, maxReads: 2*rejected + seconds*perSecond},
		"plain":      {},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				store := &errorReads{Outbox: r.place.Open()}
				s, err := New(Options{Store: store, Routes: []Route{c.route}, Config: Config{VerifyDelay: time.Millisecond, MaxVerifyAttempts: 1}})
				r.must(err)

				r.peer.refuse(Pointless(errCut))
				for i := range rejected {
					r.accept(s, fmt.Sprint(i), "text")
					r.once(s, fmt.Sprint(i))
				}

				defer r.runBy(s, func(_ ctx, _, _ string, e Entry) error {
					if e.Text == "lost" {
						return Ambiguous(errCut)
					}
					return nil
				})()
				for i := range seconds {
					r.accept(s, fmt.Sprint(i), "lost")
					r.accept(s, "healthy", "text")
					wait(time.Second)
				}

				if reads := store.entries.Load(); reads < c.minReads || reads > c.maxReads {
					r.Errorf("%d prompts in error were read, want %d to %d", reads, c.minReads, c.maxReads)
				}
			})
		})
	}
}
