package app

import (
	"context"
	"math"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/optimistic"
	"github.com/tundish-go/tundish/internal/domain/retention"
)

// publishOptimistically tries to store a single message in one round trip to a server. That
// succeeds only if the queue is still as retention left it earlier in the same second, so that no
// rule has anything to do. If stored is false and err is nil, the caller falls back to a full
// transaction (PG-6.6).
func (in *Inbox) publishOptimistically(ctx context.Context, call *publishCall) (stored bool, err error) {
	publish, d := asOptimisticPublisher(in.store), call.drafts[0]
	if publish == nil || !call.allowsSteps || d.release != (inbox.When{}) || in.retentionCache.optimisticMisses.Load() >= maxOptimisticMisses {
		return false, nil
	}
	now := in.now()
	last, _ := in.retentionCache.lookup(d.queue, now)
	if last.queue == "" || last.limits.MaxAge != 0 || last.limits != in.limitsOf(d.queue) {
		return false, nil
	}
	p := optimistic.Publish{Store: in.store, Item: d.item(now), Dedupe: d.dedupe, Room: last.limits.MaxItems}
	if last.limits.inSteps && len(last.remembered) == 0 {
		p.Room = retention.Ceiling(last.left)
	} else if p.Room == 0 {
		p.Room = math.MaxInt64
	}
	if len(last.remembered) > 0 {
		p.Limits = domain.JSON(last.remembered)
	}
	id, tried, err := publish(ctx, p)
	if id != 0 {
		call.results = []Published{{ID: id}}
		in.retentionCache.optimisticMisses.Store(0)
	} else if tried {
		in.retentionCache.optimisticMisses.Add(1)
	}
	return id != 0, err
}

// maxOptimisticMisses is the number of consecutive misses after which optimistic publishes stop for
// the rest of the second. Each miss wastes one acquisition of the write lock.
const maxOptimisticMisses = 2
