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
	run          *pullRun
	heads        map[int64]inbox.Item
	createdAt    time.Time
	staleRetries int // due items that the last turn found taken by others, or gone
}

func (a *lookahead) isFresh() bool { return a != nil && time.Since(a.createdAt) < aheadTime }

// refreshLookahead replaces the lookahead.
func (c *consumerRun) refreshLookahead(ctx context.Context) error {
	c.ahead = nil
	limit := min(c.Workers, maxAhead/aheadPerWorker) * aheadPerWorker
	run, err := c.in.newPullRun(Pull{Subscription: c.Subscription, Subscriber: c.Subscriber, MaxBytes: aheadBytes, Limit: int64(limit)})
	if err != nil {
		return err
	}
	heads := map[int64]inbox.Item{}
	run.fair = &retryFairness{}
	run.timer = newScanTimer(context.WithoutCancel(ctx), c.in.clock)
	run.render = func(item inbox.Item) string {
		payload := string(item.Payload)
		item.Payload = nil
		heads[item.ID] = item
		return payload
	}
	plan, err := run.planSnapshot(ctx)
	if err != nil {
		return err
	}
	for _, b := range plan.Batches {
		if err := checkNotMoved(b.Subscription, c.Queue); err != nil {
			return err
		}
	}
	if c.mayHaveItems = !plan.Empty(); c.mayHaveItems {
		c.ahead = &lookahead{run: run, heads: heads, createdAt: time.Now()}
	}
	return nil
}

// nextDue returns the due items whose leases a turn for n free workers should read. It reads more
// while other consumers are ahead of this one, so that it catches up with them.
func (a *lookahead) nextDue(n int) []int64 {
	due := a.run.fair.due
	return due[:min(n+2*a.staleRetries, len(due))]
}

// leaseItems stores leases for a turn's free workers, on items that are still free.
func (a *lookahead) leaseItems(ctx context.Context, tx storage.Writer, upcoming *storage.Upcoming, t *turn, newFirst bool) (inbox.Batch, error) {
	run := a.run
	run.now, run.pull.Limit, run.pull.MaxBytes = t.now, int64(t.freeWorkers), math.MaxInt32 // no payload may be cut
	if err := run.resetIfRestored(tx); err != nil {
		return inbox.Batch{}, err
	}
	if run.claimed = (claimedItems{}); len(upcoming.Heads) > 0 {
		run.claimed = claimedItems{through: upcoming.Heads[len(upcoming.Heads)-1].ID, size: 1, items: upcoming.Claimed}
	}
	run.fair.leases, run.fair.newFirst = t.retryable, newFirst
	plan, err := run.plan(ctx, turnReader{tx, upcoming}, false)
	if err != nil {
		return inbox.Batch{}, err
	}
	return plan.Batches[0], run.apply(tx, plan)
}

// consumeDue removes the due items that a committed turn has taken or dropped, and those that were
// no longer due. It returns how many it has taken.
func (a *lookahead) consumeDue(t *turn) (retries int) {
	var waiting []int64
	for _, lease := range t.retryable {
		switch {
		case slices.Contains(t.batch.Items, lease.Item):
			retries++
		case !slices.Contains(t.batch.ExpiredRetries, lease.Item):
			waiting = append(waiting, lease.Item)
		}
	}
	a.staleRetries = len(t.due) - len(t.retryable)
	a.run.fair.due = append(waiting, a.run.fair.due[len(t.due):]...)
	return retries
}

// isCatchingUp reports whether the last turn has passed due items that others took, and more are left.
func (a *lookahead) isCatchingUp() bool { return a.staleRetries > 0 && len(a.run.fair.due) > 0 }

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
