package monitor

import (
	"context"
	"time"
)

// These bound the time between two queries of a Count.
const (
	minQueryInterval = 250 * time.Millisecond
	maxQueryInterval = time.Second // so that an agent gets its mail within two seconds
)

// Count is the counterpart of Events for a database on a server. It polls the number of commits:
// often while that changes, and then less and less often.
type Count struct {
	commits   func(context.Context) (int64, error)
	lastCount int64
	pause     time.Duration
}

// NewCount begins to monitor a database. commits returns the number of its commits.
func NewCount(commits func(context.Context) (int64, error)) *Count {
	return &Count{commits: commits, pause: minQueryInterval}
}

// Close ends the monitor.
func (c *Count) Close() error { return nil }

// Next blocks until the caller should probe the database: after a commit, after a failed query, and
// about every two seconds in any case, because messages become due without a commit. With soon, it
// returns after the shortest interval. If ctx ends first, the error is its cause.
func (c *Count) Next(ctx context.Context, soon bool) error {
	if soon {
		c.pause = minQueryInterval
	}

	for waited := time.Duration(0); waited < maxInterval; {
		if err := sleepFor(ctx, c.pause); err != nil {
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
