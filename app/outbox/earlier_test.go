package outbox

import (
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// rewrite changes a stored entry, as a worker of another release does.
func (r *rig) rewrite(session, id string, change func(*Entry)) {
	r.Helper()
	r.must(r.other().UpdateLane(r.Context(), outbox.Lane{Workspace: "w", Session: session}, func(w storage.LaneWriter) error {
		e, _, err := w.Entry(id)
		r.must(err)
		change(&e)
		return w.Put(e)
	}))
}

// Earlier releases gave each try during an outage a number, and stored it as failed.
// Rules: OUT-13.1, OUT-14.5
func TestEntriesThatAnEarlierReleaseLeftInAnOutageRunOnce(t *testing.T) {
	for name, c := range map[string]struct {
		status string
		tries  int
		ledger LedgerProbe
		sends  []int // their numbers
		left   int
	}{
		"one try, no ledger":     {StatusPending, 1, nil, []int{1}, 0},
		"the first was admitted": {StatusPending, 4, ledger(map[uint32]string{1: "ADMITTED"}), nil, 0},
		"the third was admitted": {StatusPending, 4, ledger(map[uint32]string{3: "ADMITTED"}), nil, 0},
		"none arrived":           {StatusPending, 4, ledger(nil), []int{4}, 0},
		"still deciding":         {StatusPending, 4, ledger(map[uint32]string{2: "LEDGERED"}), nil, 1},
		"the ledger is down":     {StatusPending, 4, ledger(map[uint32]string{1: "error"}), nil, 1},
		"in error, and admitted": {StatusError, 20, ledger(map[uint32]string{1: "ADMITTED"}), nil, 0},
		"in error, none arrived": {StatusError, 20, ledger(nil), []int{21}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				s := r.service(Options{})
				s.SetLedgerProbe(c.ledger)
				r.rewrite("s", r.accept(s, "s", "text"), func(e *Entry) {
					e.Status, e.AttemptNo, e.FailedNo, e.TransientFails = c.status, c.tries, c.tries, c.tries
				})
				stop := r.run(s)
				wait(70 * time.Second)
				stop()
				var sends []int
				for _, e := range r.peer.all() {
					sends = append(sends, e.AttemptNo)
				}
				if !slices.Equal(sends, c.sends) || r.left(s) != c.left {
					r.Errorf("the sends had the numbers %v, and %d entries are left", sends, r.left(s))
				}
			})
		})
	}
}

// Rules: OUT-16.12
func TestAnOpenSendIsNotRepeatedAtAnotherReceiver(t *testing.T) {
	for name, c := range map[string]struct {
		answer  error
		second  Route
		earlier bool // an earlier release has sent it, and has stored no receiver
		sends   int
	}{
		"absent at the same one":       {Ambiguous(errCut), Route{Receiver: "old"}, false, 1},
		"absent at another":            {Ambiguous(errCut), Route{Receiver: "new"}, false, 0},
		"another that is idempotent":   {Ambiguous(errCut), Route{Receiver: "new", Idempotent: true}, false, 0},
		"the old one was deciding":     {PriorAttemptPending(errCut), Route{Receiver: "new"}, false, 0},
		"the old one was never there":  {Transient(errCut), Route{Receiver: "new"}, false, 1},
		"a send by an earlier release": {Ambiguous(errCut), Route{Receiver: "new"}, true, 1},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				c.second.Deliverer = Deliverer(r.peer.deliver)
				first := r.service(Options{Routes: []Route{{Receiver: "old", Deliverer: c.second.Deliverer}}})
				id := r.accept(first, "s", "text")
				r.peer.refuse(c.answer)
				first.DeliverOnce(r.Context(), "w", "s", nil)
				r.peer.refuse(nil)
				if c.earlier {
					r.rewrite("s", id, func(e *Entry) { e.Receiver = "" })
				}
				s := r.service(Options{Routes: []Route{c.second}, Config: Config{MaxVerifyAttempts: 2}})
				stop := r.runBy(s, nil)
				wait(time.Minute)
				stop()
				if r.peer.times(id) != c.sends || c.sends == 0 && (r.entry(s, id).Status != StatusError || !r.entry(s, id).Unknown) {
					r.Errorf("it was sent %d times, and %d entries are left", r.peer.times(id), r.left(s))
				}
			})
		})
	}
}

// Rules: OUT-14.6
func TestASweepSendsNoRefusedPromptAgain(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		s.SetLedgerProbe(ledger(nil))
		id := r.accept(s, "s", "text")
		s.DeliverOnce(r.Context(), "w", "s", func(ctx ctx, _, _ string, _ Entry) error {
			_, err := s.ParkWorkspace(ctx, "w", "in the middle of the send")
			r.must(err)
			return Pointless(errCut)
		})
		_, err := s.UnparkWorkspace(r.Context(), "w")
		r.must(err)
		if got, err := s.SweepWorkspace(r.Context(), "w"); err != nil || got != (Sweep{Unchanged: 1}) || r.entry(s, id).Reason != outbox.ReasonRefused {
			r.Errorf("it came to %+v, %v: %+v", got, err, r.entry(s, id))
		}
	})
}
