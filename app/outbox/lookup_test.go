package outbox

import (
	"errors"
	"testing"
	"time"
)

// Rules: OUT-9.4
func TestLookupFindsAPromptOfAnotherReplica(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		replica := r.service(Options{Store: r.other(), Routes: []Route{{Order: OrderStrict}}})
		lookup := func(session, clientID string, want State) Fate {
			r.Helper()
			fate, err := replica.Lookup(r.Context(), "w", session, clientID)
			r.must(err)
			if fate.State != want {
				r.Fatalf("%s in %s: got %+v, want %s", clientID, session, fate, want)
			}
			return fate
		}

		lookup("s", "m1", StateUnknown)
		first, err := s.Accept(r.Context(), "w", "s", "", "m1", "one", nil) // the lookup has left no record
		r.must(err)
		second, err := s.Accept(r.Context(), "w", "s", "", "m2", "two", nil)
		r.must(err)
		lookup("other", "m1", StateUnknown)
		if e := lookup("s", "m2", StateWaiting).Entry; e.Text != "two" || e.BlockedBy != first.ID {
			r.Errorf("the waiting entry is %+v", e)
		}

		wait(25 * time.Hour) // longer than DedupeTTL
		r.once(s, "s")
		r.must(errorOf(s.Dismiss(r.Context(), "w", "s", second.ID)))
		r.must(errorOf(s.RunOnce(r.Context(), r.peer.deliver)))
		want := Fate{State: StateDelivered, ID: first.ID, AcceptedAt: first.AcceptedAt, EndedAt: s.now()}
		if got := lookup("s", "m1", StateDelivered); got != want {
			r.Errorf("got %+v, want %+v", got, want)
		}
		lookup("s", "m2", StateDismissed)

		wait(25 * time.Hour)
		r.must(errorOf(s.RunOnce(r.Context(), r.peer.deliver)))
		lookup("s", "m1", StateUnknown)
	})
}

// Rules: OUT-9.4
func TestLookupRefusesAnEmptyName(t *testing.T) {
	bubble(t, func(r *rig) {
		for _, names := range [][3]string{{"", "s", "m"}, {"w", "", "m"}, {"w", "s", ""}} {
			if _, err := r.service(Options{}).Lookup(r.Context(), names[0], names[1], names[2]); !errors.Is(err, ErrInvalid) {
				r.Errorf("%q: got %v", names, err)
			}
		}
	})
}
