package outbox

import (
	"context"
	"sync/atomic"
	"testing"
	"time"
)

// Rules: OUT-14.10
func TestWorkerCompletesStalePromptsButResendsNone(t *testing.T) {
	for _, isIdempotent := range []bool{false, true} {
		bubble(t, func(r *rig) {
			earlier := r.service(Options{})
			found, absent := r.unverifiable(earlier, "found"), r.unverifiable(earlier, "absent")
			admitted, failed := r.refused("admitted"), r.refused("failed")
			waiting := r.accept(earlier, "waiting", "text")
			wait(8 * day)

			var isRepaired atomic.Bool
			var queries atomic.Int32
			s := r.service(Options{Routes: []Route{{Idempotent: isIdempotent}}})
			s.SetVerifier(func(_ context.Context, _, _ string, e Entry) Verdict {
				queries.Add(1)
				switch {
				case !isRepaired.Load():
					return VerdictInconclusive
				case e.ID == found:
					return VerdictDelivered
				}
				return VerdictAbsent
			})
			s.SetLedgerProbe(func(_ context.Context, _, _, id string, _ uint32) (string, error) {
				queries.Add(1)
				if isRepaired.Load() && id == admitted {
					return LedgerStateAdmitted, nil
				}
				return "", nil
			})
			stop := r.run(s)

			wait(time.Minute)
			queries.Store(0)
			r.accept(s, "healthy", "text")
			wait(5 * time.Minute)
			if queries.Load() != 0 || r.peer.times(waiting) != 1 {
				r.Errorf("during the pause: %d queries, and %d sends of the waiting prompt", queries.Load(), r.peer.times(waiting))
			}

			stop()
			wait(2 * day) // a quarter of their age
			defer r.run(s)()

			r.peer.refuse(Transient(errCut))
			r.accept(s, "healthy", "text")
			wait(time.Minute)
			isRepaired.Store(true)
			r.peer.refuse(nil)
			wait(5 * time.Minute)
			if r.left(s) != 2 || r.entry(s, absent).Status != StatusError || r.entry(s, failed).Status != StatusError || r.peer.times(found) != 1 {
				r.Errorf("after the pause, %d prompts are left, and %d have arrived", r.left(s), len(r.peer.all()))
			}

			_, err := s.SweepWorkspace(r.Context(), "w")
			r.must(err)
			wait(time.Minute)
			if r.peer.times(absent) != 2 || r.peer.times(failed) != 1 {
				r.Errorf("after a sweep, %d prompts are left", r.left(s))
			}
		})
	}
}

// Rules: OUT-14.10, OUT-19.5
func TestCheckOfAStalePromptWaitsForItsLaneAndDistrustsAnEqualText(t *testing.T) {
	for followUp, wantLeft := range map[string]int{"another text": 0, "text": 1} {
		bubble(t, func(r *rig) {
			r.unverifiable(r.service(Options{}), "s")
			wait(8 * day)

			s := r.service(Options{})
			r.accept(s, "s", followUp)
			r.accept(s, "healthy", "text")
			defer r.runBy(s, func(_ context.Context, _, session string, _ Entry) error {
				if session == "s" {
					<-time.After(time.Minute)
				}
				return nil
			})()

			wait(50 * time.Second)
			duringSend := r.left(s)
			wait(20 * time.Second)
			if duringSend != 2 || r.left(s) != wantLeft {
				r.Errorf("%d prompts are left during the send of %q, and %d after it", duringSend, followUp, r.left(s))
			}
		})
	}
}
