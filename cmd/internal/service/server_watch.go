package service

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// These bound the time between two queries of a serverWatch.
const (
	minQueryInterval = 250 * time.Millisecond
	maxQueryInterval = time.Second // so that an agent gets its mail within two seconds
)

// maxProbeInterval is the longest time between two probes, as in package monitor.
const maxProbeInterval = 2 * time.Second

// commitGrace is how long a caller's transaction is given to commit a message that it has announced.
const commitGrace = 10 * time.Millisecond

// serverWatch is the [storage.Watch] of a database on a server. It polls the number of commits:
// often while that changes, and then less and less often. The store's hints end a pause early.
type serverWatch struct {
	commits   func(context.Context) (int64, error)
	lastCount int64
	pause     time.Duration

	await      func() // asks for a wake-up of waiter
	stop       func() // withdraws that request
	waiter     *storage.Waiter
	isAwaiting bool
	awaitedAt  time.Time
}

// newServerWatch begins to monitor a database. commits returns the number of its commits. await is
// [storage.Capabilities.Await], and may be nil.
func newServerWatch(commits func(context.Context) (int64, error), await func(context.Context, *storage.Waiter)) *serverWatch {
	untilClosed, stop := context.WithCancel(context.Background())
	c := &serverWatch{commits: commits, pause: minQueryInterval, stop: stop, waiter: storage.NewWaiter(storage.AnyQueue, "")}
	if await != nil {
		c.await = func() { await(untilClosed, c.waiter) }
	}
	return c
}

// Close ends the monitor.
func (c *serverWatch) Close() error {
	c.stop()
	return nil
}

// Next blocks until the caller should probe the database: after a commit, after a failed query, and
// about every two seconds in any case, because messages become due without a commit. With soon, it
// returns after the shortest interval. If ctx ends first, the error is its cause.
func (c *serverWatch) Next(ctx context.Context, soon bool) error {
	if soon {
		c.pause = minQueryInterval
	}

	for waited := time.Duration(0); waited < maxProbeInterval; {
		if wasWoken, err := c.sleep(ctx); wasWoken || err != nil {
			return err
		}
		waited += c.pause
		c.pause = min(c.pause+c.pause/4, maxQueryInterval)
		if soon {
			return nil
		}

		commits, err := c.commits(ctx)
		if err != nil {
			return context.Cause(ctx)
		}
		if commits != c.lastCount {
			c.lastCount, c.pause = commits, minQueryInterval
			return nil
		}
	}
	return nil
}

// sleep waits for c.pause, or until the store hints at a new item. It asks for a hint at most once in minQueryInterval,
// so that a busy inbox causes few more probes than polling does.
func (c *serverWatch) sleep(ctx context.Context) (wasWoken bool, err error) {
	end := time.After(c.pause)
	for {
		var mayAwait <-chan time.Time
		if c.await != nil && !c.isAwaiting && !wasWoken {
			mayAwait = time.After(max(time.Millisecond, minQueryInterval-time.Since(c.awaitedAt)))
		}
		select {
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-end:
			return wasWoken, nil
		case <-mayAwait:
			c.isAwaiting, c.awaitedAt = true, time.Now()
			c.await()
		case why := <-c.waiter.Wakeups():
			if why == storage.Registered { // the count shows whether a commit was missed
				return false, nil
			}
			c.isAwaiting, c.pause = false, minQueryInterval
			if why != storage.Expected {
				return true, nil
			}
			wasWoken, end = true, time.After(commitGrace)
		}
	}
}
