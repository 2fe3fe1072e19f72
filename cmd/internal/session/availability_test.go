package session

import (
	"context"
	"sync/atomic"
	"testing"
)

// failingContext ends once it has been consulted a number of times.
type failingContext struct {
	context.Context
	cancel func()
	left   atomic.Int64
}

func (c *failingContext) Done() <-chan struct{} {
	if c.left.Add(-1) < 0 {
		c.cancel()
	}
	return c.Context.Done()
}

// Rules: SEE-4.16
func TestAFailedReadDoesNotHideUnreadMailFromTheNextOne(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	w.typed()
	w.rest()
	d.isEmpty(w.woken())
	d.send("app.claude", "letter")
	for step, hasFailed := int64(0), true; hasFailed; step++ { // each read of the inbox fails in turn
		d.coming.Clear()
		ctx, cancel := context.WithCancel(t.Context())
		failing := &failingContext{Context: ctx, cancel: cancel}
		failing.left.Store(step)
		d.Availability(failing, d.inbox, w.record(), d.clock.Now())
		hasFailed = failing.Err() != nil
		cancel()
		if got := d.Availability(t.Context(), d.inbox, w.record(), d.clock.Now()); len(got.Mail) != 1 {
			t.Fatalf("after a failure at step %d, it is %+v", step, got)
		}
	}
}
