package watch

import (
	"context"
	"time"
)

// The shortest and the longest time between two questions of a Count.
const (
	minQueryInterval = 250 * time.Millisecond
	maxQueryInterval = time.Second // so that an agent hears within two seconds
)

// Count does what a Watch does, for a database on a server. It asks for the number of
// commits, often while there are some, and then less and less often.
type Count struct {
	commits   func(context.Context) (int64, error)
	lastCount int64
	pause     time.Duration
}

// NewCount begins to watch a database. commits returns the number of its commits.
func NewCount(commits func(context.Context) (int64, error)) *Count {
	return &Count{commits: commits, pause: minQueryInterval}
}

// Close ends the watch.
func (c *Count) Close() error { return nil }

// Next returns when it is time to look at the database: after a commit, if the server
// does not answer, and every two seconds in any case, because messages become due. soon
// asks for a look as after a commit. If ctx ends first, the error is its cause.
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
