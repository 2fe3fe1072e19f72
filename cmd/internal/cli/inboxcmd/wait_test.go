package inboxcmd

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// Rules: WAIT-1.2
func TestAShortTimeoutLeavesTimeForTheFirstCheck(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct{ timeout, firstLook, want time.Duration }{
		"the check is quick":           {timeout: 100 * ms, firstLook: 10 * ms, want: 100 * ms},
		"it outlasts the timeout":      {timeout: ms, firstLook: 30 * ms, want: 30 * ms},
		"the server hangs":             {timeout: ms, firstLook: time.Hour, want: firstLookTime},
		"it hangs with a long timeout": {timeout: time.Minute, firstLook: time.Hour, want: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			begun, late := time.Now(), errors.New("late")
			ctx, afterLook, cancel := withWaitTimeout(t.Context(), begun, c.timeout, late)
			defer cancel()
			defer time.AfterFunc(c.firstLook, afterLook).Stop()

			<-ctx.Done()
			if took := time.Since(begun); took != c.want || !errors.Is(context.Cause(ctx), late) {
				t.Errorf("%s: ended after %s with %v", name, took, context.Cause(ctx))
			}
		})
	}
}
