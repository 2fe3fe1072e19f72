package app

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/domain/jobs"
)

// expiry cancels a handler when its lease ends. It waits in two stages, and the second begins only when this
// process has seen the first one end. So a process that was suspended past the end of a lease still has the second
// stage in which to renew it (LIB-3.2). It is safe for concurrent use.
type expiry struct {
	cancel context.CancelCauseFunc
	isLost atomic.Bool

	mu    sync.Mutex
	timer *time.Timer // of the present stage; nil if none is running
}

// reset makes the lease end after the given time.
func (e *expiry) reset(left time.Duration) {
	e.stop()
	if left <= 0 {
		e.lose() // a timer would fire only after the handler had begun
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	lastStage := jobs.TimeToRenew(left)
	var first *time.Timer
	first = time.AfterFunc(left-lastStage, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.timer == first {
			e.timer = time.AfterFunc(lastStage, e.lose)
		}
	})
	e.timer = first
}

func (e *expiry) stop() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.timer != nil {
		e.timer.Stop()
		e.timer = nil
	}
}

// lose tells the handler that it has lost its lease.
func (e *expiry) lose() {
	e.isLost.Store(true)
	e.cancel(ErrLeaseLost)
}

// renewalDue reports whether the leases of the running jobs must be renewed at the inbox's Unix second now. A lease
// ends before its regular renewal if that clock jumps.
func (c *consumerRun) renewalDue(now int64) bool {
	hasOutlivedLease := func(j *job) bool { return !j.finished && !j.lease.Held(now) && !j.expiry.isLost.Load() }
	return c.running > 0 && (!time.Now().Before(c.renewAt) || slices.ContainsFunc(c.jobs, hasOutlivedLease))
}

// noticeSleep checks whether the machine has slept since the last call. The leases of all its consumers may then
// have ended. So this one renews its own at once, and leaves the others time to do the same (LIB-3.3).
func (c *consumerRun) noticeSleep() {
	now := time.Now()
	byWallClock := now.Round(0).Sub(c.awakeAt.Round(0))
	if jobs.HasSlept(byWallClock, now.Sub(c.awakeAt)) {
		c.renewAt, c.takesItemsAt = now, now.Add(jobs.PauseAfterSleep)
	}
	c.awakeAt = now
}

func (c *consumerRun) isPausingAfterSleep() bool { return time.Now().Before(c.takesItemsAt) }
