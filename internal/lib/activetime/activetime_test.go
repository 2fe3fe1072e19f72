package activetime

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestContextEndsAtItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, stop := WithTimeout(t.Context(), time.Second)
		defer stop()

		<-ctx.Done()
		if took, cause := time.Since(began), context.Cause(ctx); took != time.Second || !errors.Is(cause, context.DeadlineExceeded) {
			t.Errorf("it has ended after %s, with %v", took, cause)
		}
	})
}

func TestEarlierDeadlineOfTheCallerHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		parent, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		ctx, stop := WithTimeout(parent, time.Hour)
		defer stop()

		<-ctx.Done()
		if took := time.Since(began); took != time.Second {
			t.Errorf("it has ended after %s", took)
		}
	})
}

// The bubble fails if a goroutine stays behind.
func TestStopEndsTheContextAndItsGoroutine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := WithTimeout(context.Background(), time.Hour)
		stop()
		if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
			t.Errorf("the cause is %v", cause)
		}
	})
}
