package service

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// A commit is noticed within a quarter of a second while there is something, and within a
// second after a pause.
// Rules: SRV-3.3
func TestCommitIsNoticedWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var commits int64
		asked, away := 0, error(nil)
		c := newServerWatch(func(context.Context) (int64, error) {
			asked++
			return commits, away
		}, nil)
		next := func(ctx context.Context, soon bool) time.Duration {
			t.Helper()
			begun := time.Now()
			if err := c.Next(ctx, soon); !errors.Is(err, context.Cause(ctx)) {
				t.Errorf("the error is %v", err)
			}
			return time.Since(begun)
		}
		commits++
		if took := next(t.Context(), false); took != minQueryInterval {
			t.Errorf("the first commit was noticed after %v", took)
		}
		for range 10 { // time alone may bring something
			if took := next(t.Context(), false); took < maxProbeInterval || took >= 2*maxProbeInterval {
				t.Errorf("without a commit it took %v", took)
			}
		}
		asked = 0
		for begun := time.Now(); time.Since(begun) < time.Minute; {
			next(t.Context(), false)
		}
		if asked != 60 {
			t.Errorf("it asked %d times in a minute", asked)
		}
		if took := next(t.Context(), true); took != minQueryInterval {
			t.Errorf("soon was after %v", took)
		}
		away = errors.New("no server")
		if took := next(t.Context(), false); took >= maxProbeInterval {
			t.Errorf("that the server is away was noticed after %v", took)
		}
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Millisecond, errors.New("late"))
		defer cancel()
		if took := next(ctx, false); took != time.Millisecond {
			t.Errorf("the end was noticed after %v", took)
		}
	})
}

// Rules: PG-11.2, PG-11.5
func TestHintEndsAPauseAtMostFourTimesASecond(t *testing.T) {
	for why, want := range map[storage.Wakeup]time.Duration{storage.Added: 0, storage.Expected: commitGrace} {
		synctest.Test(t, func(t *testing.T) {
			var hints []time.Time
			c := newServerWatch(func(context.Context) (int64, error) { return 0, nil }, func(_ context.Context, w *storage.Waiter) {
				hints = append(hints, time.Now())
				w.Wake(why)
			})
			for begun := time.Now(); time.Since(begun) < 10*time.Second; {
				if err := c.Next(t.Context(), false); err != nil || time.Since(hints[len(hints)-1]) != want {
					t.Fatalf("Next returned %v after the hint %c: %v", time.Since(hints[len(hints)-1]), why, err)
				}
			}
			if len(hints) != 41 {
				t.Errorf("it asked for %d hints in ten seconds", len(hints))
			}
		})
	}
}

// Rules: PG-11.2
func TestCommitIsNoticedAsSoonAsBeforeIfAllHintsAreLost(t *testing.T) {
	delays := func(await func(context.Context, *storage.Waiter)) (delays [20]time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			var commits int64
			c := newServerWatch(func(context.Context) (int64, error) { return commits, nil }, await)
			for n := range delays {
				commits += int64(n % 3 / 2)
				begun := time.Now()
				if err := c.Next(t.Context(), false); err != nil {
					t.Fatal(err)
				}
				delays[n] = time.Since(begun)
			}
		})
		return delays
	}
	if lost, polled := delays(func(context.Context, *storage.Waiter) {}), delays(nil); lost != polled {
		t.Errorf("with lost hints, Next took %v, and with polling alone %v", lost, polled)
	}
}
