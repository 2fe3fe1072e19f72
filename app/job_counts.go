package app

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/tundish-go/tundish/app/internal/cputime"
	"github.com/tundish-go/tundish/app/internal/parking"
	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/progress"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/ports/storage"
)

// jobCounter counts the jobs of one subscription on a snapshot (JOB-5).
type jobCounter struct {
	reader txn.Reader
	sub    inbox.Subscription
	filter *selection.Evaluator // nil if there is none, or if it is broken, so that all items wait
	now    int64
	limit  int // the most rows that one query counts
	counts progress.Counts
}

func (in *Inbox) newJobCounter(r txn.Reader, sub inbox.Subscription) *jobCounter {
	c := &jobCounter{reader: r, sub: sub, now: in.now()}
	if filter := in.evaluators.For(inbox.Rules{Filter: sub.Rules.Filter}, c.now); sub.Rules.Filter != "" && filter.Compile() == nil {
		c.filter = filter
	}
	return c
}

// CountJobs implements [private.Inbox].
func (p privateAPI) CountJobs(ctx context.Context, subscriptions []string, limit int) (map[string]progress.Counts, error) {
	all := map[string]progress.Counts{}
	err := p.in.viewJobs(ctx, subscriptions, func(filterTime context.Context, c *jobCounter) error {
		c.limit = limit
		err := c.countAll(filterTime)
		all[c.sub.Name] = c.counts
		return err
	})
	return all, err
}

// HasOpenJobs implements [private.Inbox].
func (p privateAPI) HasOpenJobs(ctx context.Context, subscription string) (hasOpen, exists bool, err error) {
	err = p.in.viewJobs(ctx, []string{subscription}, func(filterTime context.Context, c *jobCounter) error {
		err := c.findOpen(filterTime)
		hasOpen, exists = c.counts.HasOpen(), true
		return err
	})
	return hasOpen, exists, err
}

// viewJobs calls fn with a counter for each of the subscriptions that exists. Their filters share the time of VIEW-9.6.
func (in *Inbox) viewJobs(ctx context.Context, subscriptions []string, fn func(filterTime context.Context, c *jobCounter) error) error {
	return in.store.View(ctx, func(r txn.Reader) error {
		filterTime, stop := cputime.WithTimeout(ctx, overviewCPUTime, overviewWallTime)
		defer stop()
		for _, name := range subscriptions {
			sub, exists, err := r.Subscription(name)
			if err == nil && exists {
				err = fn(filterTime, in.newJobCounter(r, sub))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (c *jobCounter) countAll(ctx context.Context) error {
	if err := c.countOpen(ctx); err != nil {
		return err
	}
	if err := c.addLines(); err != nil {
		return err
	}
	done, _, isBound, err := c.claimsBetween(0, c.sub.Scan)
	if err != nil {
		return err
	}
	c.counts.Done += done
	c.counts.MoreDone = isBound
	if c.counts.Dead, err = parking.Count(c.reader, c.sub, c.now); err != nil {
		return err
	}
	c.counts.IsPaused, err = txn.IsPaused(c.reader, c.sub)
	return err
}

// findOpen counts only as far as [progress.Counts.HasOpen] needs. An open job is nearly always among the first rows.
func (c *jobCounter) findOpen(ctx context.Context) error {
	const fewRows = 4
	c.limit = fewRows
	err := c.countOpen(ctx)
	c.limit = progress.MaxCounted
	if isUncertain := c.counts.HasOpen() && c.counts.Open() == 0; err == nil && isUncertain {
		err = c.countOpen(ctx)
	}
	if err != nil || c.counts.HasOpen() {
		return err
	}
	return c.addLines()
}

// countOpen starts the counts afresh, with the three places in which an open job can be, apart from lines.
func (c *jobCounter) countOpen(ctx context.Context) error {
	c.counts = progress.Counts{}
	if err := c.addLeased(); err != nil {
		return err
	}
	if err := c.addUnread(ctx); err != nil {
		return err
	}
	return c.addDue(ctx)
}

func (c *jobCounter) add(facts tracking.Facts, isBehindDeadLetter bool) {
	facts.Subscription, facts.Now = c.sub, c.now
	if state := facts.State(); state == tracking.Waiting && isBehindDeadLetter {
		c.counts.HeldUp++
	} else {
		c.counts = c.counts.With(state)
	}
}

// addLeased counts the items with a lease that is not stored as parked, and does not wait for its key.
func (c *jobCounter) addLeased() error {
	query := c.reader.ActiveLeases()
	query.Limit = c.limit + 1
	leases, err := c.reader.Leases(c.sub.Name, query)
	if err != nil || len(leases) == 0 {
		return err
	}
	if len(leases) > c.limit {
		leases, c.counts.MoreRunning, c.counts.MoreWaiting = leases[:c.limit], true, true
	}

	ids := make([]int64, len(leases))
	for i, lease := range leases {
		ids[i] = lease.Item
	}
	expiries, err := c.reader.Expiries(ids)
	for _, lease := range leases {
		c.add(tracking.Facts{Item: inbox.Item{ID: lease.Item, ExpiresAt: expiries[lease.Item]}, Lease: &lease}, false)
	}
	return err
}

// addUnread counts the items after the subscription's position, except those with a lease.
func (c *jobCounter) addUnread(ctx context.Context) error {
	type unreadItem struct {
		id, expiresAt int64
		filter        tracking.FilterOutcome
	}
	var unread []unreadItem
	scan := storage.Scan{Queue: c.sub.Rules.Queue, After: c.sub.Scan, Limit: c.limit + 1, HeadsOnly: !c.hasFilter()}
	err := c.reader.Scan(scan, func(item inbox.Item) (_ bool, err error) {
		var outcome tracking.FilterOutcome
		if c.hasFilter() {
			outcome, err = c.filter.Judge(ctx, c.reader, item)
		}
		if outcome.IsUntried || len(unread) == c.limit {
			c.counts.MoreWaiting = true
			return false, err
		}
		unread = append(unread, unreadItem{item.ID, item.ExpiresAt, outcome})
		return true, err
	})
	if err != nil || len(unread) == 0 {
		return err
	}

	claimed, err := c.reader.Claimed(c.sub.Name, c.sub.Scan, unread[len(unread)-1].id)
	if err != nil {
		return err
	}
	isHeldUp, err := c.heldUpAmongUnread(len(unread))
	if err != nil {
		return err
	}
	for _, item := range unread {
		if _, isClaimed := slices.BinarySearch(claimed, item.id); !isClaimed {
			c.add(tracking.Facts{Item: inbox.Item{ID: item.id, ExpiresAt: item.expiresAt}, Filter: item.filter}, isHeldUp[item.id])
		}
	}
	leases, err := c.leasesOn(claimed)
	c.counts.Done += int64(len(claimed) - len(leases))
	return err
}

// addDue counts the scheduled messages that the next pull will turn into jobs.
func (c *jobCounter) addDue(ctx context.Context) error {
	dueBy, seen := inbox.DueAt(c.now), 0
	query := storage.ScheduleQuery{Queue: c.sub.Rules.Queue, DueBy: &dueBy, Limit: c.limit + 1, HeadsOnly: !c.hasFilter()}
	return c.reader.Scheduled(query, func(message inbox.Scheduled) (bool, error) {
		item := message.Released(c.now)
		isJob, isUntried := !item.Expired(c.now), false
		if isJob && c.hasFilter() {
			result, _ := c.filter.Filter(ctx, item) // pulls skip an item on which the filter fails
			isJob, isUntried = result == inbox.Matched, ctx.Err() != nil
		}

		if seen++; seen > c.limit || isUntried {
			c.counts.MoreWaiting = true
			return false, nil
		}
		if isJob {
			c.counts.Waiting++
		}
		return true, nil
	})
}

func (c *jobCounter) hasFilter() bool { return c.filter != nil }

// claimsBetween returns how many items with after < id ≤ through are acked, and the leases on the others. isBound says
// that it has read only the newest of those items.
func (c *jobCounter) claimsBetween(after, through int64) (acked int64, leases []inbox.Lease, isBound bool, err error) {
	if through <= after {
		return 0, nil, false, nil
	}

	if through-after > int64(c.limit) {
		seen := 0
		scan := storage.Scan{Queue: c.sub.Rules.Queue, After: after, Through: through, Descending: true, Limit: c.limit + 1, HeadsOnly: true}
		err = c.reader.Scan(scan, func(item inbox.Item) (bool, error) {
			if seen++; seen > c.limit {
				after, isBound = item.ID, true
			}
			return !isBound, nil
		})
		if err != nil {
			return 0, nil, false, err
		}
	}

	claimed, err := c.reader.Claimed(c.sub.Name, after, through)
	if err == nil {
		leases, err = c.leasesOn(claimed)
	}
	return int64(len(claimed) - len(leases)), leases, isBound, err
}

// leasesOn returns the subscription's leases on some items, ascending.
func (c *jobCounter) leasesOn(items []int64) ([]inbox.Lease, error) {
	if len(items) == 0 {
		return nil, nil
	}
	leases, err := c.reader.LeasesOn(items)
	return slices.DeleteFunc(leases, func(lease inbox.Lease) bool { return lease.Subscription != c.sub.Name }), err
}

// addLines counts the jobs that the position has passed, and that wait for their keys. Those behind a dead letter are held up (KEY-2.3).
func (c *jobCounter) addLines() error {
	if !isOrdered(c.reader, c.sub) {
		return nil
	}
	waiting, _, err := c.reader.Lines().CountWaiting(c.sub.Name)
	if err != nil || waiting == 0 {
		return err
	}

	dead, err := parking.Leases(c.reader, c.sub, c.now, math.MaxInt32)
	if err != nil {
		return err
	}
	ids := make([]int64, len(dead))
	for i, lease := range dead {
		ids[i] = lease.Item
	}

	heldUp, err := c.reader.Lines().CountBehind(c.sub.Name, ids)
	c.counts.HeldUp += heldUp
	c.counts.Waiting += waiting - heldUp
	return err
}

// heldUpAmongUnread returns which of the first count items after the position have a key that a dead letter holds.
func (c *jobCounter) heldUpAmongUnread(count int) (map[int64]bool, error) {
	if !isOrdered(c.reader, c.sub) {
		return nil, nil
	}
	jobs, err := c.reader.Lines().JobsFrom(c.sub.Name, c.sub.Rules.Queue, c.sub.Scan+1, count)
	if err != nil {
		return nil, err
	}

	behind := map[int64][]int64{} // by holder
	for _, job := range jobs {
		behind[job.Holder] = append(behind[job.Holder], job.Item)
	}

	holders, err := c.leasesOn(slices.Sorted(maps.Keys(behind)))
	isHeldUp := map[int64]bool{}
	for _, holder := range holders {
		for _, item := range behind[holder.Item] {
			isHeldUp[item] = holder.IsParked(c.sub.Rules, c.now)
		}
	}
	return isHeldUp, err
}
