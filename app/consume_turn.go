package app

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// job is one call of a handler. Except for the result, its fields are changed only by the goroutine
// of Consume.
type job struct {
	lease     inbox.Lease // as it was last committed
	cancel    context.CancelCauseFunc
	expiry    *time.Timer // cancels the handler when the lease ends
	finished  bool
	loggedAge int64 // the job's age in seconds when it was last logged as slow

	handlerResult // the handler's goroutine sets it before it sends the job back
}

// turn is one transaction of a consumer. It stores results, renews leases and takes new items.
type turn struct {
	bound  inbox.BoundSubscription
	began  time.Time
	now    int64                // began, in Unix seconds
	renews bool                 // the leases of all running jobs are due for renewal
	jobs   []*job               // the jobs that have finished or are renewed
	stored map[*job]inbox.Lease // the stored lease of each job, unless the job has lost it
	acks   []inbox.Ack

	freeWorkers int           // how many items the turn may lease
	due         []int64       // retries that were due when the lookahead was made
	retryable   []inbox.Lease // the leases on the items in due that can still be retried
	batch       inbox.Batch   // the items that the turn has leased
}

// commitTurn runs one turn. If it commits, commitTurn updates the jobs and starts the handlers for
// the new items. The end of ctx does not cancel the transaction, because results must be stored
// during shutdown too.
func (c *consumerRun) commitTurn(ctx, handlerCtx context.Context) error {
	t := &turn{stored: map[*job]inbox.Lease{}}
	storing := context.WithoutCancel(ctx)
	err := c.in.store.Update(storing, func(tx storage.Writer) error {
		c.collectReturned()
		t.began = c.in.clock.Now()
		t.renews = c.renewalDue()
		t.now = t.began.Unix()
		if c.ahead != nil && c.wantsItems(ctx) {
			t.freeWorkers = c.Workers - c.running
			t.due = c.ahead.nextDue(t.freeWorkers, c.balance)
		}
		return c.storeTurn(storing, tx, t)
	})
	if err == nil {
		c.recordOutcomes(ctx, t)
		c.startHandlers(handlerCtx, t)
	}
	return err
}

// storeTurn is the body of a turn's transaction. It does all reads before the writes, which saves
// round trips to a server.
func (c *consumerRun) storeTurn(ctx context.Context, tx storage.Writer, t *turn) error {
	var items []int64
	for _, j := range c.jobs {
		if j.finished || t.renews {
			t.jobs = append(t.jobs, j)
			items = append(items, j.lease.Item)
		}
	}
	upcoming, err := upcomingOf(tx, &c.Consumer, min(t.freeWorkers, maxAhead)+1, slices.Concat(items, t.due))
	if err != nil {
		return err
	}
	t.bound = upcoming.Bound
	if err := cmp.Or(checkNotMoved(t.bound.Subscription, c.Queue), checkConsumable(t.bound.Subscription)); err != nil {
		return err
	}

	leases := map[int64]inbox.Lease{}
	for _, lease := range upcoming.Leases {
		if lease.Subscription == c.Subscription {
			leases[lease.Item] = lease
		}
	}
	for _, item := range items {
		if lease, ok := leases[item]; ok && !lease.Live(t.now) {
			t.freeWorkers = 0 // a late ack must be stored before its item is taken again
		}
	}

	if t.freeWorkers > 0 {
		for _, item := range t.due {
			if lease, ok := leases[item]; ok && lease.Retryable(t.bound.Subscription.Rules, t.now) {
				t.retryable = append(t.retryable, lease)
			}
		}
		if t.batch, err = c.ahead.leaseItems(ctx, tx, &upcoming, t, c.balance); err != nil {
			return err
		}
	}
	return t.storeJobs(tx, leases)
}

// storeJobs stores the results and renewals of the turn's jobs. leases has the subscription's
// current leases by item.
func (t *turn) storeJobs(tx storage.Writer, leases map[int64]inbox.Lease) error {
	for _, j := range t.jobs {
		lease, ok := leases[j.lease.Item]
		if !ok { // the item was acked or removed
			continue
		}
		if err := t.storeJob(tx, j, lease); err != nil {
			return err
		}
		if _, stored := t.stored[j]; stored {
			delete(leases, lease.Item) // two jobs have the same item if the first has lost its lease
		}
	}
	return putAll(tx, t.acks, tx.PutAck, storage.BulkWriter.PutAcks)
}

// storeJob acks a handled item, renews the lease of a running job, or gives back an item that was
// not handled. lease is the item's current lease. A live lease of another worker is never changed
// (LIB-3).
func (t *turn) storeJob(tx storage.Writer, j *job, lease inbox.Lease) error {
	facts := inbox.ClaimFacts{Bound: t.bound, Item: lease.Item, Lease: &lease}
	own := lease.Continues(j.lease)
	held := lease.Held(t.now)
	succeeded := j.finished && j.disposition == handled

	var err error
	switch {
	case succeeded && (own || !held): // a late ack counts, unless another worker has the item now
		decision, err := inbox.DecideAck(facts, "", t.now)
		if err != nil {
			return err
		}
		t.stored[j] = j.lease
		t.acks = append(t.acks, *decision.Record)
		return forgetFailures(tx, lease)
	case !own || !held: // the job has lost its lease
		return nil
	case !j.finished:
		t.stored[j], err = renewedLease(facts, t.now)
	default:
		err = t.giveBack(tx, j, facts)
	}
	if err != nil {
		return err
	}
	return tx.PutLease(t.stored[j])
}

// giveBack handles a job whose handler did not succeed. It puts the released lease into t.stored
// for the caller to write, and stores the handler's error unless the item was only deferred.
func (t *turn) giveBack(tx storage.Writer, j *job, facts inbox.ClaimFacts) error {
	released, err := j.releasedLease(facts, t.began)
	t.stored[j] = released
	if j.disposition != failed {
		// The item's next lease may have the same attempt number as this one. If this commit
		// reports an error but was in fact stored, the turn is repeated, and by then the item may
		// have that next lease. Shortening the job's lease lets [inbox.Lease.Continues] tell the
		// two apart, because the next lease starts no earlier than the released one ends.
		j.lease.Until = min(j.lease.Until, released.Until)
	}
	if err != nil || j.disposition == deferred {
		return err
	}
	return putFailure(tx, facts.Lease.Failure(j.reason, t.now))
}

// renewedLease returns the lease with a new end time. It keeps the start time, so that a hung
// handler can be recognized by the age of its lease.
func renewedLease(f inbox.ClaimFacts, now int64) (inbox.Lease, error) {
	l, err := inbox.DecideExtend(f, f.Bound.Subscription.Rules.Lease, now)
	l.Granted = min(now, f.Lease.Granted)
	return l, err
}

// slowLeases is how many lease durations a handler may run before it is logged as slow. The handler
// is logged again each time its running time has doubled (LIB-2).
const slowLeases = 3

// recordOutcomes updates the jobs after a committed turn, logs their outcomes, and schedules the
// next renewal.
func (c *consumerRun) recordOutcomes(ctx context.Context, t *turn) {
	for _, j := range t.jobs {
		switch lease, stored := t.stored[j]; {
		case !j.finished && stored:
			j.lease = lease
			j.expiry.Reset(c.timeLeft(lease))
			if age := t.now - lease.Granted; age >= max(slowLeases*t.bound.Subscription.Rules.Lease, 2*j.loggedAge) {
				j.loggedAge = age
				c.Log.WarnContext(ctx, "the handler is still running; if it hangs, give it a timeout", "item", lease.Item, "age", time.Duration(age)*time.Second)
			}
		case !j.finished:
			j.cancel(ErrLeaseLost)
		case !stored:
			c.Log.WarnContext(ctx, "the handler returned after the end of its lease", "item", j.lease.Item, "attempt", j.lease.Attempts, "error", j.reason)
		case j.disposition == failedForGood:
			c.Log.ErrorContext(ctx, "the handler parked the item", "item", lease.Item, "attempt", lease.Attempts, "error", j.reason)
		case j.disposition == deferred:
			c.Log.DebugContext(ctx, "the item was given back, and the attempt does not count", "item", lease.Item, "reason", j.reason)
			c.mayHaveItems = true
		case lease.Parked:
			c.Log.ErrorContext(ctx, "the last attempt failed, and the item is parked", "item", lease.Item, "attempt", lease.Attempts, "error", j.reason)
		case j.disposition == failed:
			c.Log.WarnContext(ctx, "an attempt failed", "item", lease.Item, "attempt", lease.Attempts, "error", j.reason)
			c.mayHaveItems = true
		}
	}

	c.jobs = slices.DeleteFunc(c.jobs, func(j *job) bool { return j.finished })
	next := time.Now().Add(time.Duration(t.bound.Subscription.Rules.Lease) * time.Second / 4)
	if t.renews || c.running == 0 || next.Before(c.renewAt) {
		c.renewAt = next
	}
}

func (c *consumerRun) timeLeft(lease inbox.Lease) time.Duration {
	return time.Unix(lease.Until, 0).Sub(c.in.clock.Now())
}

// startHandlers starts a handler for each item that a turn has leased, and updates the lookahead.
func (c *consumerRun) startHandlers(handlerCtx context.Context, t *turn) {
	counts := t.batch.Status.Counts
	if counts.Errors > 0 {
		c.Log.WarnContext(handlerCtx, "items were skipped because the filter failed", "items", counts.Errors, "error", t.batch.Subscription.LastError)
	}
	if counts.Dropped > 0 || counts.Parked > 0 {
		c.Log.WarnContext(handlerCtx, "items were not handled in time", "dropped", counts.Dropped, "parked", counts.Parked)
	}

	var started sync.WaitGroup
	started.Add(len(t.batch.Leases))
	for i, lease := range t.batch.Leases {
		ctx, cancel := context.WithCancelCause(handlerCtx)
		j := &job{lease: lease, cancel: cancel, expiry: time.AfterFunc(c.timeLeft(lease), func() { cancel(ErrLeaseLost) })}
		c.jobs = append(c.jobs, j)
		c.running++
		delivery := c.ahead.delivery(lease, t.batch.Texts[i])
		go func() {
			started.Done()
			c.runHandler(ctx, j, delivery)
		}()
	}
	// Without this wait, the first quick handler would cause a commit before the others had begun.
	started.Wait()

	if t.freeWorkers == 0 {
		return
	}
	retries := c.ahead.updateDueRetries(t)
	newItems := len(t.batch.Leases) - retries
	c.ahead.newItems = max(0, c.ahead.newItems-newItems)
	c.balance = c.balance.After(retries, newItems)
	if len(t.batch.Leases) < t.freeWorkers && !c.ahead.isCatchingUp() {
		c.ahead = nil
	}
}
