package app

import (
	"context"
	"math"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Limits of a lookahead.
const (
	aheadPerWorker = 32
	maxAhead       = 1000
	aheadBytes     = 4 << 20
	aheadTime      = time.Second // filters can depend on the time
)

// lookahead has items that a consumer has read and filtered, but not leased. It is a pull that is
// planned once on a snapshot, and then many times under the lock. Its texts are the payloads.
type lookahead struct {
	pull  *pulling
	heads map[int64]inbox.Item
	made  time.Time
}

func (a *lookahead) fresh() bool { return a != nil && time.Since(a.made) < aheadTime }

// look replaces the lookahead.
func (c *consuming) look(ctx context.Context) error {
	c.ahead = nil
	limit := min(c.Workers, maxAhead/aheadPerWorker) * aheadPerWorker
	p, err := c.in.begin(Pull{Subscription: c.Subscription, Subscriber: c.Subscriber, MaxBytes: aheadBytes, Limit: int64(limit)})
	if err != nil {
		return err
	}
	heads := map[int64]inbox.Item{}
	p.watch = newWatch(context.WithoutCancel(ctx), c.in.clock)
	p.render = func(item inbox.Item) string {
		payload := string(item.Payload)
		item.Payload = nil
		heads[item.ID] = item
		return payload
	}
	plan, err := p.planSnapshot(ctx)
	if err != nil {
		return err
	}
	if c.pending = !plan.Empty(); c.pending {
		c.ahead = &lookahead{p, heads, time.Now()}
	}
	return nil
}

// lease stores leases on at most n of the items that are still free.
func (a *lookahead) lease(ctx context.Context, tx storage.Writer, n int, now int64) (inbox.Batch, error) {
	p := a.pull
	p.now, p.pull.Limit, p.pull.MaxBytes = now, int64(n), math.MaxInt32 // no payload may be cut
	if err := p.forget(tx); err != nil {
		return inbox.Batch{}, err
	}
	plan, err := p.plan(ctx, shortScans{tx, min(n, maxAhead) + 1}, false)
	if err != nil {
		return inbox.Batch{}, err
	}
	return plan.Batches[0], p.apply(tx, plan)
}

func (a *lookahead) delivery(lease inbox.Lease, payload string) Delivery {
	head := a.heads[lease.Item]
	d := Delivery{ID: head.ID, Queue: head.Queue, Payload: []byte(payload), CreatedAt: time.Unix(head.CreatedAt, 0), Attempt: int(lease.Attempts)}
	if head.Key != nil {
		d.Key = *head.Key
	}
	if head.ExpiresAt != 0 {
		d.ExpiresAt = time.Unix(head.ExpiresAt, 0)
	}
	return d
}

// shortScans first asks for as many items as are likely to be enough, since a server sends all that
// it is asked for.
type shortScans struct {
	storage.Reader
	enough int
}

func (r shortScans) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	if scan.Descending || scan.Limit <= r.enough {
		return r.Reader.Scan(scan, yield)
	}
	first, accepted := scan, 0
	first.Limit, scan.Limit = r.enough, scan.Limit-r.enough
	err := r.Reader.Scan(first, func(item inbox.Item) (bool, error) {
		more, err := yield(item)
		if scan.After = item.ID; more {
			accepted++
		}
		return more, err
	})
	if err != nil || accepted < r.enough {
		return err
	}
	return shortScans{r.Reader, 8 * r.enough}.Scan(scan, yield)
}
