package outbox

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// named demands that an error of Run names what still runs, and where.
func (r *rig) named(err error, what string) {
	r.Helper()
	if domain.CodeOf(err) != domain.Deadline || !strings.Contains(err.Error(), what+` of workspace "w", session "s"`) {
		r.Errorf("Run says %v", err)
	}
}

// TestDelivererThatIgnoresItsContextIsAbandoned: a deliverer that ignores its context keeps its
// lane for the time of a send and a grace. Another worker finds out what became of the entry, the
// lane goes on, and Run returns and names the lane.
// Rules: OUT-10.3
func TestDelivererThatIgnoresItsContextIsAbandoned(t *testing.T) {
	bubble(t, func(r *rig) {
		s, other := r.service(Options{}), r.service(Options{Store: r.other()})
		first, second := r.accept(s, "s", "first"), r.accept(s, "s", "second")
		free := make(chan struct{})
		ctx, cancel := context.WithCancel(r.Context())
		over := make(chan error, 1)
		go func() {
			over <- s.Run(ctx, func(context.Context, string, string, Entry) error {
				<-free
				return errCut
			}, 0)
		}()
		wait(time.Second)
		stop := r.run(other)
		wait(10*time.Minute + 28*time.Second)
		if e := r.entry(s, first); e.Status != StatusDelivering || r.peer.times(second) != 0 {
			r.Errorf("in its time it is %s", e.Status)
		}
		cancel()
		wait(20 * time.Second)
		select {
		case err := <-over:
			r.named(err, "the deliverer")
		default:
			r.Error("Run does not return")
		}
		wait(30 * time.Second)
		stop()
		if r.left(s) != 0 || r.peer.times(first) != 1 || r.peer.times(second) != 1 {
			r.Errorf("%d are left, sent %d and %d times", r.left(s), r.peer.times(first), r.peer.times(second))
		}
		close(free)
	})
}

// TestLateDeliveryStillCompletesTheEntry: what it says in the end still completes the entry.
// Rules: OUT-10.3
func TestLateDeliveryStillCompletesTheEntry(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		s.SetVerifier(unknown)
		var hooks tally
		s.SetOnDelivered(hooks.hook)
		id := r.accept(s, "s", "text")
		r.peer.answer = func(context.Context, Entry) error {
			<-time.After(12 * time.Minute)
			return nil
		}
		stop := r.run(s)
		wait(11 * time.Minute)
		if e := r.entry(s, id); e.Status != StatusVerifying || !strings.Contains(e.LastError, "did not return") {
			r.Errorf("it is %s, %s", e.Status, e.LastError)
		}
		wait(2 * time.Minute)
		stop()
		if r.left(s) != 0 || hooks.of(id) != 1 || r.peer.times(id) != 1 {
			r.Errorf("%d are left, %d hooks, %d sends", r.left(s), hooks.of(id), r.peer.times(id))
		}
	})
}

// A staged hook that ignores its context delays a send only for its own time and StopGrace.
// Rules: OUT-10.3
func TestHungStagedHookDelaysASendOnlyBriefly(t *testing.T) {
	bubble(t, func(r *rig) {
		free := make(chan struct{})
		s := r.service(Options{OnStaged: func(string, string, Entry) { <-free }})
		id := r.accept(s, "s", "text")
		ctx, cancel := context.WithCancel(r.Context())
		over := make(chan error, 1)
		go func() { over <- s.Run(ctx, r.peer.deliver, 0) }()
		wait(40 * time.Second)
		cancel()
		r.named(<-over, "the staged hook")
		if r.peer.times(id) != 1 || r.left(s) != 0 {
			r.Errorf("it was sent %d times, %d are left", r.peer.times(id), r.left(s))
		}
		close(free)
	})
}

// A delivered hook that ignores its context does not keep Run from returning.
// Rules: OUT-10.3
func TestHungDeliveredHookDoesNotBlockRun(t *testing.T) {
	bubble(t, func(r *rig) {
		free := make(chan struct{})
		s := r.service(Options{OnDelivered: func(context.Context, Entry) error { <-free; return nil }})
		r.accept(s, "s", "text")
		ctx, cancel := context.WithCancel(r.Context())
		over := make(chan error, 1)
		go func() { over <- s.Run(ctx, r.peer.deliver, 0) }()
		wait(time.Minute)
		cancel()
		r.named(<-over, "the delivered hook")
		close(free)
	})
}

// A "delivered" hook ignores its context. The worker stops waiting for it, and sends the next
// prompt of the same session.
// Rules: OUT-10.3
func TestHungDeliveredHookBlocksNoSession(t *testing.T) {
	for name, deliver := range map[string]func(r *rig, s *Service){
		"Run": func(r *rig, s *Service) { go func() { _ = s.Run(r.Context(), r.peer.deliver, 0) }() },
		"RunOnce": func(r *rig, s *Service) {
			go func() { _, _ = s.RunOnce(r.Context(), r.peer.deliver); r.once(s, "s") }()
		},
		"DeliverOnce": func(r *rig, s *Service) { go func() { r.once(s, "s"); r.once(s, "s") }() },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				free := make(chan struct{})
				s := r.service(Options{OnDelivered: func(context.Context, Entry) error { <-free; return nil }})
				r.accept(s, "s", "first")
				second := r.accept(s, "s", "second")
				deliver(r, s)
				wait(time.Minute)
				if r.peer.times(second) != 1 {
					r.Error("the second entry is not sent")
				}
				close(free)
			})
		})
	}
}

// A repeated hook that ignores its context does not keep the hooks of other entries from running
// again.
// Rules: OUT-10.3
func TestHungRepeatedHookBlocksNoOtherHook(t *testing.T) {
	bubble(t, func(r *rig) {
		free := make(chan struct{})
		var hooks tally
		s := r.service(Options{OnDelivered: func(_ context.Context, e Entry) error {
			hooks.hook("", "", e)
			if hooks.of(e.ID) == 1 {
				return errCut
			}
			if e.Text == "ignores" {
				<-free
			}
			return nil
		}})
		first := r.accept(s, "a", "ignores")
		stop := r.run(s)
		wait(5 * time.Second)
		other := r.accept(s, "b", "other")
		wait(time.Minute)
		if hooks.of(first) != 2 || hooks.of(other) != 2 {
			r.Errorf("the hooks ran %d and %d times", hooks.of(first), hooks.of(other))
		}
		close(free)
		wait(time.Second)
		stop()
	})
}

// TestGoexitLosesNoLane: if a hook ends its goroutine, as t.FailNow does, it has
// failed. If a deliverer does, the outcome is unknown.
// Rules: OUT-10.4
func TestGoexitLosesNoLane(t *testing.T) {
	for _, where := range []string{"deliverer", "verifier", "staged hook", "delivered hook"} {
		t.Run(where, func(t *testing.T) {
			bubble(t, func(r *rig) {
				done := false
				exit := func(at string) {
					if at == where && !done {
						done = true
						runtime.Goexit()
					}
				}
				hooks := 0
				s := r.service(Options{
					OnStaged:    func(string, string, Entry) { exit("staged hook") },
					OnDelivered: func(context.Context, Entry) error { exit("delivered hook"); hooks++; return nil },
				})
				s.SetVerifier(func(ctx context.Context, ws, ses string, e Entry) Verdict {
					exit("verifier")
					return r.peer.verify(ctx, ws, ses, e)
				})
				r.accept(s, "s", "first")
				r.accept(s, "s", "second")
				r.peer.act = func(Entry) error {
					exit("deliverer")
					if where == "verifier" && !done {
						return Ambiguous(errors.New("cut"))
					}
					return nil
				}
				stop := r.run(s)
				wait(time.Minute)
				stop()
				if !done || r.left(s) != 0 || len(r.peer.all()) != 2 || hooks != 2 {
					r.Errorf("%d are left after %d sends and %d hooks", r.left(s), len(r.peer.all()), hooks)
				}
			})
		})
	}
}

// Renewals that fail for a whole lease cancel the send, because others may take its lane. Its
// result still counts if nobody has.
// Rules: OUT-4.5
func TestRenewalsFailingForAWholeLeaseCancelTheSend(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		s.SetVerifier(unknown)
		id := r.accept(s, "s", "text")
		r.store.fail(opRenew, failure{times: 1 << 30})
		start, cause := time.Now(), error(nil)
		r.peer.answer = func(ctx context.Context, _ Entry) error {
			<-ctx.Done()
			cause = context.Cause(ctx)
			return ctx.Err()
		}
		r.once(s, "s")
		if took := time.Since(start); took != time.Minute || cause == nil {
			r.Errorf("it ended after %s: %v", took, cause)
		}
		if e := r.entry(s, id); e.Status != StatusVerifying || r.leases(s) != 0 {
			r.Errorf("it is %s, %d leases", e.Status, r.leases(s))
		}
	})
}
