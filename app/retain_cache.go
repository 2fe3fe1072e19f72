package app

import (
	"sync"
	"sync/atomic"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
)

// retentionResult is what retention has found and done in a queue.
type retentionResult struct {
	queue      string
	now        int64
	limits     queueLimits
	remembered inbox.HeldLimits // of all owners
	loss       loss
	step
}

// step is what the last removal has left. Its zero value says nothing.
type step struct {
	left    int64 // items; 0 if it has not removed all that it could
	through int64 // only spared items are left up to this id, so the next need not pass a server's dead rows
	spared  int64 // the last spared item; through holds only while the stored record ends there
}

// retentionCache remembers what retention has found in the current second. It is forgotten so soon because
// subscribers read on, and others write.
type retentionCache struct {
	mu               sync.Mutex
	validSecond      int64
	byQueue          map[string]retentionResult // nil before the first commit
	optimisticMisses atomic.Int32               // optimistic publishes in a row that have stored nothing
}

// lookup returns what is known of a queue. Running says that there was a commit within a minute, so
// a command that publishes once keeps to the limit exactly (RET-7).
func (c *retentionCache) lookup(queue string, now int64) (r retentionResult, running bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.validSecond == now {
		r = c.byQueue[queue]
	}
	return r, c.byQueue != nil && retention.RecentlyCommitted(c.validSecond, now)
}

// record stores what a transaction has committed.
func (c *retentionCache) record(all []retentionResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range all {
		if c.byQueue == nil || c.validSecond != r.now {
			c.validSecond, c.byQueue = r.now, map[string]retentionResult{}
			c.optimisticMisses.Store(0)
		}
		c.byQueue[r.queue] = r
	}
}

// queueLimits are the limits of a queue, and where they come from.
type queueLimits struct {
	inbox.Retention
	byDefault bool // nobody is known to have chosen them (RET-6)
	inSteps   bool // it is certain that nobody has (RET-7)
	sparing   bool // they are the default or higher, and so remove items around dead letters and waiting jobs (RET-6)
}

func (in *Inbox) limitsOf(queue string) queueLimits {
	l := queueLimits{Retention: in.retention(queue)}
	l.byDefault = l.Retention == inbox.DefaultRetention() && (in.configured == nil || !in.configured(queue))
	l.inSteps = l.byDefault && in.configured != nil
	l.sparing = l.byDefault || l.KeepsMore()
	return l
}
