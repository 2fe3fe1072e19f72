package outbox

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// states are what OnChange heard of an entry.
type states struct{ heard []string }

func (s *states) note(e Entry) { s.heard = append(s.heard, e.Status) }

// TestOnChangeHearsOfEachState: a user interface never stays at "sending".
// Rules: OUT-18.2
func TestOnChangeHearsOfEachState(t *testing.T) {
	for name, c := range map[string]struct {
		answers []error
		want    []string
	}{
		"fails, then arrives": {[]error{errCut, nil}, []string{"delivering", "pending", "delivering", "delivered"}},
		"is looked for":       {[]error{Ambiguous(errCut)}, []string{"delivering", "verifying", "delivered"}},
		"is refused":          {[]error{Pointless(errCut)}, []string{"delivering", "error"}},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				var seen states
				s := r.service(Options{OnChange: seen.note})
				r.accept(s, "s", "text")
				r.peer.answer = func(context.Context, Entry) error {
					err := c.answers[0]
					c.answers = c.answers[1:]
					return err
				}
				stop := r.run(s)
				wait(time.Minute)
				stop()
				if !slices.Equal(seen.heard, c.want) {
					r.Errorf("heard of %q, want %q", seen.heard, c.want)
				}
			})
		})
	}
}

// OnChange hears of sweeps too, and a hook that panics harms nothing.
// Rules: OUT-18.2
func TestOnChangeHearsOfSweeps(t *testing.T) {
	bubble(t, func(r *rig) {
		var seen states
		s := r.service(Options{OnChange: func(e Entry) { seen.note(e); panic("boom") }})
		s.SetLedgerProbe(func(ctx, string, string, string, uint32) (string, error) { return "", errCut })
		r.accept(s, "s", "text")
		r.peer.refuse(Pointless(errCut))
		r.once(s, "s")
		s.SetLedgerProbe(func(ctx, string, string, string, uint32) (string, error) { return LedgerStateAdmitted, nil })
		if n, err := s.SweepWorkspaceParkedErrors(r.Context(), "w"); n != 1 || err != nil {
			r.Errorf("swept %d, %v", n, err)
		}
		if want := []string{"delivering", "error", "delivered"}; !slices.Equal(seen.heard, want) {
			r.Errorf("heard of %q, want %q", seen.heard, want)
		}
	})
}

// TestAcceptWakesAWorker of the same service before its next tick, and so does a
// retry.
// Rules: OUT-18.3
func TestAcceptWakesAWorker(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{Config: Config{Tick: time.Hour}})
		stop := r.run(s)
		defer stop()
		wait(time.Second)
		r.accept(s, "s", "text")
		wait(0)
		if r.left(s) != 0 {
			r.Error("it waits for the next tick")
		}
		r.peer.refuse(Pointless(errCut))
		id := r.accept(s, "t", "text")
		wait(0)
		r.peer.refuse(nil)
		if e := r.entry(s, id); e.Status != StatusError {
			r.Fatalf("it is %s", e.Status)
		}
		wait(time.Hour)
		if got, err := s.Retry(r.Context(), "w", "t", id); got != RetryUpdated || err != nil {
			r.Errorf("%s, %v", got, err)
		}
		wait(0)
		if r.left(s) != 0 {
			r.Error("the retry waits for the next tick")
		}
	})
}

// The hook of the options counts instead of the one of the setter, as go doc says.
// Rules: OUT-18.4
func TestHookInOptionsOverridesTheSetter(t *testing.T) {
	bubble(t, func(r *rig) {
		ran := 0
		s := r.service(Options{OnDelivered: func(context.Context, Entry) error { ran++; return nil }})
		s.SetOnDelivered(func(_, _ string, _ Entry) { r.Error("the other one ran") })
		r.accept(s, "s", "text")
		r.once(s, "s")
		if ran != 1 {
			r.Errorf("it ran %d times", ran)
		}
	})
}

// TestDeliverOnceCanBeStopped while the store fails; a worker verifies the entry.
// Rules: OUT-18.5
func TestDeliverOnceCanBeStopped(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		id := r.accept(s, "s", "text")
		ctx, hangUp := context.WithCancel(r.Context())
		r.peer.answer = func(context.Context, Entry) error {
			r.store.fail(opLane, failure{times: 1 << 30})
			return nil
		}
		over := make(chan struct{})
		go func() {
			defer close(over)
			s.DeliverOnce(ctx, "w", "s", r.peer.deliver)
		}()
		wait(time.Minute)
		hangUp()
		select {
		case <-over:
		case <-time.After(10 * time.Second):
			r.Error("it goes on")
		}
		r.store.fail(opLane, failure{})
		<-over
		stop := r.run(s)
		wait(2 * time.Minute)
		stop()
		if r.left(s) != 0 || r.peer.times(id) != 1 {
			r.Errorf("it arrived %d times, %d are left", r.peer.times(id), r.left(s))
		}
	})
}

// TestEmptyNameNeverMeansAllWorkspaces: an empty name never means all workspaces.
// Rules: OUT-18.6
func TestEmptyNameNeverMeansAllWorkspaces(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		id := r.accept(s, "s", "text")
		_, err := s.ParkWorkspace(r.Context(), "w", "")
		r.must(err)
		for name, call := range map[string]func() (int, error){
			"park":               func() (int, error) { return s.ParkWorkspace(r.Context(), "", "") },
			"unpark":             func() (int, error) { return s.UnparkWorkspace(r.Context(), "") },
			"clean up":           func() (int, error) { return s.CleanupWorkspace(r.Context(), "") },
			"sweep errors":       func() (int, error) { return s.SweepWorkspaceParkedErrors(r.Context(), "") },
			"sweep unverifiable": func() (int, error) { return s.SweepWorkspaceUnverifiable(r.Context(), "") },
			"sweep":              func() (int, error) { done, err := s.SweepWorkspace(r.Context(), ""); return done.Rearmed, err },
		} {
			if n, err := call(); n != 0 || !errors.Is(err, ErrInvalid) {
				r.Errorf("%s: %d, %v", name, n, err)
			}
		}
		if e := r.entry(s, id); e.Status != StatusParked {
			r.Errorf("it is %s", e.Status)
		}
	})
}

// TestCallerErrorsMatchTheirSentinels: errors of the caller differ from other errors.
// Rules: OUT-18.7
func TestCallerErrorsMatchTheirSentinels(t *testing.T) {
	bubble(t, func(r *rig) {
		store := r.place.Open()
		s := r.service(Options{Store: store})
		if _, err := s.Accept(r.Context(), "w", "s", "", "", "", nil); !errors.Is(err, ErrInvalid) {
			r.Errorf("an empty text: %v", err)
		}
		if _, err := New(Options{Store: store, Config: Config{Cap: -1}}); !errors.Is(err, ErrInvalid) {
			r.Errorf("a bad Config: %v", err)
		}
		r.must(store.Close())
		if _, err := s.Accept(r.Context(), "w", "s", "", "", "text", nil); !errors.Is(err, storage.ErrClosed) || errors.Is(err, ErrInvalid) {
			r.Errorf("after Close: %v", err)
		}
	})
}
