package outbox

import (
	"context"
	"errors"
	"testing"
	"time"
)

// TestSlowHookRunsOnceAcrossWorkers: a hook that takes longer than its claim is
// not run by another worker too, and its mark counts.
// Rules: OUT-7.7
func TestSlowHookRunsOnceAcrossWorkers(t *testing.T) {
	bubble(t, func(r *rig) {
		var hooks tally
		slow := func(ws, ses string, e Entry) {
			hooks.hook(ws, ses, e)
			<-time.After(2 * time.Minute)
		}
		a, b := r.service(Options{}), r.service(Options{Store: r.other()})
		a.SetOnDelivered(slow)
		b.SetOnDelivered(slow)
		id := r.accept(a, "s", "text")
		stopA, stopB := r.run(a), r.run(b)
		wait(30 * time.Minute)
		stopA()
		stopB()
		if hooks.of(id) != 1 || r.unhooked() != 0 {
			r.Errorf("it ran %d times, %d wait", hooks.of(id), r.unhooked())
		}
	})
}

// TestFailedHookIsNotDelayedByAClockGoingBack: it does not wait for the old time.
// Rules: OUT-7.8
func TestFailedHookIsNotDelayedByAClockGoingBack(t *testing.T) {
	for _, back := range []time.Duration{5 * time.Minute, 3 * time.Hour} {
		bubble(t, func(r *rig) {
			clock, runs := newStepping(), 0
			s := r.service(Options{Clock: clock, OnDelivered: func(context.Context, Entry) error {
				if runs++; runs == 1 {
					return errors.New("no")
				}
				return nil
			}})
			r.accept(s, "s", "text")
			stop := r.run(s)
			wait(time.Second)
			clock.step(-back)
			wait(11 * time.Second)
			stop()
			if runs != 2 || r.unhooked() != 0 {
				r.Errorf("%s back: it ran %d times, %d wait", back, runs, r.unhooked())
			}
		})
	}
}

// TestDeadWorkersHookIsNotDelayedByAClockGoingBack: another worker runs it all the same.
// Rules: OUT-7.8
func TestDeadWorkersHookIsNotDelayedByAClockGoingBack(t *testing.T) {
	bubble(t, func(r *rig) {
		clock := newStepping()
		var never, hooks tally
		dead, s := r.service(Options{Clock: clock}), r.service(Options{Clock: clock, Store: r.other()})
		dead.SetOnDelivered(never.hook)
		s.SetOnDelivered(hooks.hook)
		r.accept(dead, "s", "text")
		id := r.delivered(dead, "s")
		clock.step(-3 * time.Hour)
		stop := r.run(s)
		wait(22 * time.Second)
		stop()
		if hooks.of(id) != 1 || never.of(id) != 0 {
			r.Errorf("it ran %d times", hooks.of(id))
		}
	})
}

// TestClockGoingForwardDoesNotRepeatARunningHook: the claim has ended by the clock, but its
// worker is alive, and nobody else runs the hook.
// Rules: OUT-7.7
func TestClockGoingForwardDoesNotRepeatARunningHook(t *testing.T) {
	bubble(t, func(r *rig) {
		clock := newStepping()
		var hooks tally
		slow := func(ws, ses string, e Entry) {
			hooks.hook(ws, ses, e)
			<-time.After(time.Minute)
		}
		a, b := r.service(Options{Clock: clock}), r.service(Options{Clock: clock, Store: r.other()})
		a.SetOnDelivered(slow)
		b.SetOnDelivered(slow)
		id := r.accept(a, "s", "text")
		stopA, stopB := r.run(a), r.run(b)
		for range 5 {
			wait(10 * time.Second)
			clock.step(2 * time.Minute)
		}
		wait(5 * time.Minute)
		stopA()
		stopB()
		if hooks.of(id) != 1 || r.unhooked() != 0 {
			r.Errorf("it ran %d times, %d wait", hooks.of(id), r.unhooked())
		}
	})
}
