package app

import (
	"sync"
	"sync/atomic"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
)

// retained is what retention has found and done in a queue.
type retained struct {
	queue  string
	now    int64
	limits queueLimits
	held   inbox.HeldLimits // of all owners
	loss   loss
	step
}

// step is what the last removal has left. Its zero value says nothing.
type step struct {
	left    int64 // items; 0 if it has not removed all that it could
	through int64 // only spared items are left up to this id, so the next need not pass a server's dead rows
	spared  int64 // the last spared item; through holds only while the stored record ends there
}

// lately remembers what retention has found in the current second. It is forgotten so soon because
// subscribers read on, and others write.
type lately struct {
	mu     sync.Mutex
	now    int64
	queues map[string]retained // nil before the first commit
	misses atomic.Int32        // optimistic publishes in a row that have stored nothing
}

// of returns what is known of a queue. Running says that there was a commit within a minute, so
// a command that publishes once keeps to the limit exactly (RET-7).
func (l *lately) of(queue string, now int64) (r retained, running bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.now == now {
		r = l.queues[queue]
	}
	return r, l.queues != nil && retention.Running(l.now, now)
}

// note stores what a transaction has committed.
func (l *lately) note(all []retained) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range all {
		if l.queues == nil || l.now != r.now {
			l.now, l.queues = r.now, map[string]retained{}
			l.misses.Store(0)
		}
		l.queues[r.queue] = r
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
