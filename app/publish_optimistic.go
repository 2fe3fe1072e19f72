package app

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
	"github.com/tundish-go/tundish/internal/private"
)

// publishOptimistically tries to store a single message in one round trip to a server. It relies on
// what retention found in the queue earlier in the same second. The server stores the message only
// if those facts still hold and the publish has no other work to do: see
// [private.OptimisticPublish]. If stored is false and err is nil, the caller falls back to a full
// transaction (PG-6.6).
func (in *Inbox) publishOptimistically(ctx context.Context, call *publishCall) (stored bool, err error) {
	publish := private.StoreOf(in.store).Publish
	draft := call.drafts[0]
	singleItem := call.allowsSteps && draft.release == (inbox.When{})
	if publish == nil || private.Wraps(in.store) || !singleItem {
		return false, nil
	}
	if in.retentionCache.optimisticMisses.Load() >= maxOptimisticMisses {
		return false, nil
	}

	now := in.now()
	last, _ := in.retentionCache.lookup(draft.queue, now)
	if last.queue == "" || last.limits.MaxAge != 0 { // the server does not check the ages of items
		return false, nil
	}
	if last.limits != in.limitsOf(draft.queue) { // the configuration has changed
		return false, nil
	}

	p := private.OptimisticPublish{
		Item: draft.item(now), Dedupe: draft.dedupe, Room: retention.Room(last.limits, last.remembered, last.step),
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

// maxOptimisticMisses is how many optimistic publishes in a row may store nothing before no more
// are tried for the rest of the second. Each such miss takes the write lock in vain.
const maxOptimisticMisses = 2
