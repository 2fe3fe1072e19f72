package app

import (
	"context"
	"math"
	"slices"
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
	stale int // due items that the last turn found taken by others, or gone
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
	p.fair = &fairness{}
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
		c.ahead = &lookahead{pull: p, heads: heads, made: time.Now()}
	}
	return nil
}

// nextDue returns the due items whose leases a turn for n free workers should read. It reads more
// while other consumers are ahead of this one, so that it catches up with them.
func (a *lookahead) nextDue(n int) []int64 {
	due := a.pull.fair.due
	return due[:min(n+2*a.stale, len(due))]
}

// lease stores leases for a turn's free workers, on items that are still free.
func (a *lookahead) lease(ctx context.Context, tx storage.Writer, known *storage.Upcoming, t *turn, newFirst bool) (inbox.Batch, error) {
	p := a.pull
	p.now, p.pull.Limit, p.pull.MaxBytes = t.now, int64(t.wanted), math.MaxInt32 // no payload may be cut
	if err := p.forget(tx); err != nil {
		return inbox.Batch{}, err
	}
	if p.claimed = (claimedItems{}); len(known.Heads) > 0 {
		p.claimed = claimedItems{through: known.Heads[len(known.Heads)-1].ID, size: 1, items: known.Claimed}
	}
	p.fair.leases, p.fair.newFirst = t.retryable, newFirst
	plan, err := p.plan(ctx, turnReader{tx, known}, false)
	if err != nil {
		return inbox.Batch{}, err
	}
	return plan.Batches[0], p.apply(tx, plan)
}

// passDue removes the due items that a committed turn has taken or dropped, and those that were
// no longer due. It returns how many it has taken.
func (a *lookahead) passDue(t *turn) (retries int) {
	var waiting []int64
	for _, lease := range t.retryable {
		switch {
		case slices.Contains(t.taken.Items, lease.Item):
			retries++
		case !slices.Contains(t.taken.ExpiredRetries, lease.Item):
			waiting = append(waiting, lease.Item)
		}
	}
	a.stale = len(t.due) - len(t.retryable)
	a.pull.fair.due = append(waiting, a.pull.fair.due[len(t.due):]...)
	return retries
}

// catchesUp reports whether the last turn has passed due items that others took, and more are left.
func (a *lookahead) catchesUp() bool { return a.stale > 0 && len(a.pull.fair.due) > 0 }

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
	known *storage.Upcoming
}

func (r turnReader) Bound(_, _ string) (inbox.BoundSubscription, bool, error) {
	return r.known.Bound, true, nil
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
