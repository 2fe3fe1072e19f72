package outbox

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-2.4
func TestAnOutageHoldsBackItsSession(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		first, second := r.accept(s, "s", "back up the table"), r.accept(s, "s", "now drop it")
		r.accept(s, "other", "hello")
		r.peer.refuseOnly(first, Transient(errCut))
		defer r.run(s)()

		wait(24 * time.Second)
		if e := r.entry(s, second); e.BlockedBy != first || e.AttemptNo != 0 {
			r.Errorf("the second is blocked by %q, and was sent %d times", e.BlockedBy, e.AttemptNo)
		}

		r.peer.refuse(nil)
		wait(time.Minute)
		if got := r.peer.texts(); !slices.Equal(got, []string{"hello", "back up the table", "now drop it"}) {
			r.Errorf("%q arrived", got)
		}
	})
}

// Rules: OUT-2.5
func TestHeldBackPromptsAreGivenUpAfterOneTry(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		r.peer.refuse(Transient(errCut))
		first, second, third := r.accept(s, "s", "1"), r.accept(s, "s", "2"), r.accept(s, "s", "3")
		defer r.run(s)()

		wait(34 * time.Minute)
		for id, tries := range map[string]int{first: 20, second: 1, third: 1} {
			if e := r.entry(s, id); e.Status != StatusError || e.Reason != outbox.ReasonUnreachable || e.TransientFails != tries {
				r.Errorf("want it given up after %d tries, got %+v", tries, e)
			}
		}

		_, err := s.Retry(r.Context(), "w", "s", third)
		r.must(err)
		later := r.accept(s, "s", "4")
		wait(time.Minute)
		if e := r.entry(s, third); e.Status != StatusPending || e.TransientFails != 3 {
			r.Errorf("want all tries after a retry, got %+v", e)
		}
		_, err = s.Dismiss(r.Context(), "w", "s", third)
		r.must(err)
		wait(time.Minute)
		if e := r.entry(s, later); e.Status != StatusPending || e.TransientFails != 3 {
			r.Errorf("want all tries for a later prompt, got %+v", e)
		}
	})
}

// Rules: OUT-2.2, OUT-2.5
func TestAGivenUpPromptStillBlocksAStrictSession(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{Routes: []Route{{Order: OrderStrict}}})
		r.peer.refuse(Transient(errCut))
		first, second := r.accept(s, "s", "1"), r.accept(s, "s", "2")
		defer r.run(s)()

		wait(time.Hour)
		if e := r.entry(s, second); r.entry(s, first).Status != StatusError || e.AttemptNo != 0 {
			r.Errorf("the second is %+v", e)
		}
	})
}

// Rules: OUT-2.6
func TestASweepOnRequestEndsTheBackoff(t *testing.T) {
	for name, c := range map[string]struct {
		sweep   func(*Service, ctx, string) (int, error)
		counted int
	}{
		"parked errors": {sweep: (*Service).SweepWorkspaceParkedErrors},
		"unverifiable":  {sweep: (*Service).SweepWorkspaceUnverifiable},
		"both": {counted: 1, sweep: func(s *Service, ctx ctx, workspace string) (int, error) {
			done, err := s.SweepWorkspace(ctx, workspace)
			return done.Rearmed, err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				s := r.service(Options{})
				first := r.accept(s, "s", "1")
				r.accept(s, "s", "2")
				r.peer.refuse(Transient(errCut))
				r.once(s, "s")
				sweep := func() {
					if n, err := c.sweep(s, r.Context(), "w"); n != c.counted || err != nil {
						r.Fatalf("the sweep returned %d and %v", n, err)
					}
				}

				for range 2 * s.config.MaxTransientFailures {
					sweep()
					if !r.once(s, "s") || r.once(s, "s") {
						r.Fatal("want exactly one try after a sweep")
					}
				}
				if e := r.entry(s, first); e.Status != StatusPending || e.TransientFails != 1 {
					r.Errorf("early tries were counted: %+v", e)
				}

				r.peer.refuse(nil)
				sweep()
				defer r.run(s)()
				wait(time.Millisecond)
				if got := r.peer.texts(); !slices.Equal(got, []string{"1", "2"}) {
					r.Errorf("%q arrived", got)
				}
			})
		})
	}
}

// Rules: OUT-2.6
func TestASweepBeforeARetryKeepsTheOrder(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		givenUp := r.accept(s, "s", "back up the table")
		r.peer.refuse(Transient(errCut))
		for range s.config.MaxTransientFailures {
			wait(s.config.MaxBackoff)
			r.once(s, "s")
		}
		wait(time.Second)
		r.accept(s, "s", "now drop it")
		r.once(s, "s")

		r.peer.refuse(nil)
		defer r.run(s)()
		_, err := s.SweepWorkspace(r.Context(), "w")
		r.must(err)
		wait(time.Second)
		_, err = s.Retry(r.Context(), "w", "s", givenUp)
		r.must(err)
		wait(s.config.MaxBackoff)
		if got := r.peer.texts(); !slices.Equal(got, []string{"back up the table", "now drop it"}) {
			r.Errorf("%q arrived", got)
		}
	})
}

// Rules: OUT-2.6
func TestAWorkersSweepLeavesTheBackoff(t *testing.T) {
	bubble(t, func(r *rig) {
		noRecord := func(ctx, string, string, string, uint32) (string, error) { return "", nil }
		s := r.service(Options{Routes: []Route{{Ledger: noRecord}}})
		r.accept(s, "rejected", "gives the sweeps something to do")
		r.peer.refuse(Pointless(errCut))
		r.once(s, "rejected")
		r.accept(s, "s", "text")
		r.peer.refuse(outbox.RetryAfter(errCut, time.Hour))
		r.once(s, "s")

		r.peer.refuse(nil)
		defer r.run(s)()
		wait(5 * s.config.ParkedSweepInterval)
		if got := r.peer.texts(); len(got) > 0 {
			r.Errorf("%q arrived before its time", got)
		}
	})
}

// Rules: OUT-1.6
func TestALatePromptKeepsItsIDForADay(t *testing.T) {
	for name, end := range map[string]func(r *rig, s *Service, id string){
		StatusDelivered: func(r *rig, s *Service, _ string) { r.once(s, "s") },
		"dismissed": func(r *rig, s *Service, id string) {
			_, err := s.Dismiss(r.Context(), "w", "s", id)
			r.must(err)
		},
	} {
		bubble(t, func(r *rig) {
			s := r.service(Options{})
			accept := func() (*Entry, error) { return s.Accept(r.Context(), "w", "s", "", "chat-17", "text", nil) }
			e, err := accept()
			r.must(err)
			wait(48 * time.Hour)
			end(r, s, e.ID)

			wait(24*time.Hour - time.Second)
			_, err = s.RunOnce(r.Context(), r.peer.deliver) // deletes old records
			r.must(err)
			_, err = accept()
			if duplicate, ok := errors.AsType[*Duplicate](err); !ok || duplicate.State != name {
				r.Errorf("within a day after it was %s, the error is %v", name, err)
			}

			wait(time.Second)
			_, err = accept()
			r.must(err)
		})
	}
}
