package outbox

import (
	"math"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: OUT-7.10
func TestHookRunsOnceThroughAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		outage time.Duration
		stops  bool // its worker is told to stop during the outage
	}{
		"shorter than the claim": {outage: 10 * time.Second},
		"longer than the claim":  {outage: 5 * time.Minute},
		"during the drain":       {outage: 30 * time.Second, stops: true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				var hooks tally
				otherStore := &flaky{Outbox: r.other()}
				owner, other := r.service(Options{}), r.service(Options{Store: otherStore})
				other.SetOnDelivered(hooks.hook)
				owner.SetOnDelivered(func(workspace, session string, e Entry) {
					hooks.hook(workspace, session, e)
					r.store.fail(opAny, failure{times: math.MaxInt})
				})
				id := r.accept(owner, "s", "text")
				stop := r.run(owner)
				defer stop()
				wait(100 * time.Millisecond)
				defer r.run(other)()

				wait(c.outage / 6) // in the long outage, the other worker has begun to observe the claim
				otherStore.fail(opAny, failure{times: math.MaxInt})
				if c.stops {
					time.AfterFunc(time.Second, stop)
				}
				wait(c.outage * 5 / 6)
				otherStore.fail(opAny, failure{})
				wait(3 * time.Second)
				r.store.fail(opAny, failure{})
				wait(2 * time.Second)
				unmarked := r.unhooked()
				wait(3 * time.Minute)
				if hooks.of(id) != 1 || unmarked != 0 {
					r.Errorf("it ran %d times, and %d were not marked after the outage", hooks.of(id), unmarked)
				}
			})
		})
	}
}

// Rules: OUT-10.5
func TestKillAtTheEndOfTheDrainFreesLanesWithinHalfAMinute(t *testing.T) {
	for _, drain := range []time.Duration{5 * time.Second, 20 * time.Second, DefaultDrain, 2 * time.Minute} {
		bubble(t, func(r *rig) {
			old, successor := r.service(Options{Drain: drain}), r.service(Options{Store: r.other()})
			r.peer.slowly(time.Hour)
			first, next := r.accept(old, "s", "slow"), r.accept(old, "s", "next")
			stop := r.run(old)
			defer stop()
			wait(time.Second)
			defer r.run(successor)()
			go stop()
			wait(drain - time.Millisecond)
			if e := r.entry(successor, first); !e.Sending() || r.peer.times(next) != 0 {
				r.Errorf("within a drain of %v, the lane was taken: %+v", drain, e)
			}
			r.store.fail(opAny, failure{times: 1, forever: true})
			wait(30 * time.Second)
			if r.left(successor) != 0 || r.peer.times(first) != 1 || r.peer.times(next) != 1 {
				r.Errorf("after a drain of %v, %d are left, and %v were sent", drain, r.left(successor), r.peer.texts())
			}
		})
	}
}

// Rules: OUT-1.10
func TestAcceptTriesAgainOnlyIfNothingWasStored(t *testing.T) {
	busy := &domain.Error{Code: domain.Busy, Text: "locked"}
	for name, c := range map[string]struct {
		failure       failure
		tries, stored int
	}{
		"busy twice":         {failure{times: 2, err: busy}, 3, 1},
		"busy for good":      {failure{times: 100, err: busy}, 7, 0},
		"a full disk":        {failure{times: 1, err: &domain.Error{Code: domain.Full}}, 1, 0},
		"an unknown outcome": {failure{times: 1, err: &domain.Error{Code: domain.IO, Err: storage.ErrUnknown}}, 1, 0},
		"another's store":    {failure{times: 1, err: &domain.Error{Code: domain.IO}}, 1, 0},
	} {
		bubble(t, func(r *rig) {
			s := r.service(Options{})
			r.store.fail(opLane, c.failure)
			_, err := s.Accept(r.Context(), "w", "s", "", "", "text", nil)
			if r.store.count(opLane) != c.tries || r.left(s) != c.stored || (err == nil) != (c.stored == 1) {
				r.Errorf("%s: %d tries stored %d entries, and returned %v", name, r.store.count(opLane), r.left(s), err)
			}
		})
	}
}
