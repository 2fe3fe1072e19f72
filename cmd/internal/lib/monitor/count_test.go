package monitor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// A commit is noticed within a quarter of a second while there is something, and within a
// second after a pause.
// Rules: SRV-3.3
func TestCommitIsNoticedWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var commits int64
		asked, away := 0, error(nil)
		c := NewCount(func(context.Context) (int64, error) {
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
			if took := next(t.Context(), false); took < maxInterval || took >= 2*maxInterval {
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
		if took := next(t.Context(), false); took >= maxInterval {
			t.Errorf("that the server is away was noticed after %v", took)
		}
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Millisecond, errors.New("late"))
		defer cancel()
		if took := next(ctx, false); took != time.Millisecond {
			t.Errorf("the end was noticed after %v", took)
		}
	})
}
