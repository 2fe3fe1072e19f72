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
	pull    *pulling
	heads   map[int64]inbox.Item
	made    time.Time
	retries bool // some leases had ended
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
	for _, b := range plan.Batches {
		if err := movedFrom(b.Subscription, c.Queue); err != nil {
			return err
		}
	}
	if c.pending = !plan.Empty(); c.pending {
		b := plan.Batches[0]
		c.ahead = &lookahead{p, heads, time.Now(), b.Park || len(b.ExpiredRetries)+len(p.evaluators[c.Subscription].texts) > 0}
	}
	return nil
}

// lease stores leases on at most n of the items that are still free.
func (a *lookahead) lease(ctx context.Context, tx storage.Writer, known *storage.Upcoming, n int, now int64) (inbox.Batch, error) {
	p := a.pull
	p.now, p.pull.Limit, p.pull.MaxBytes = now, int64(n), math.MaxInt32 // no payload may be cut
	if err := p.forget(tx); err != nil {
		return inbox.Batch{}, err
	}
	if p.claimed = (claimedItems{}); len(known.Heads) > 0 {
		p.claimed = claimedItems{through: known.Heads[len(known.Heads)-1].ID, size: 1, items: known.Claimed}
	}
	plan, err := p.plan(ctx, turnReader{tx, known, a.retries}, false)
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

// turnReader answers the questions of a lookahead's plan from what the transaction has read already.
type turnReader struct {
	storage.Reader
	known   *storage.Upcoming
	retries bool
}

func (r turnReader) Bound(_, _ string) (inbox.BoundSubscription, bool, error) {
	return r.known.Bound, true, nil
}

// Leases is asked for those that have ended. If the snapshot had none, they wait for the next one.
func (r turnReader) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	if !r.retries {
		return nil, nil
	}
	return r.Reader.Leases(subscription, query)
}

// Scan is asked for heads after the position, in ascending order.
func (r turnReader) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	for _, head := range r.known.Heads {
		if scan.Key != nil || head.ID <= scan.After {
			continue
		}
		if more, err := yield(head); err != nil || !more || scan.Limit == 1 || head.ID == r.known.Bound.Newest {
			return err
		}
		scan.After, scan.Limit = head.ID, max(0, scan.Limit-1)
	}
	return r.Reader.Scan(scan, yield)
}
