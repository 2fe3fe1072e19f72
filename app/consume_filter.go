package app

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

func (in *Inbox) findFilterMistakes(filter string) advice.FilterMistakes {
	return advice.FilterMistakes{Filter: filter, Assigns: in.expressions.Assigns(filter), StrayField: in.expressions.Stray(filter)}
}

// checkStoredFilter refuses a subscription whose filter may skip every job or accept every job (LIB-2.16).
func (in *Inbox) checkStoredFilter(sub inbox.Subscription) error {
	return in.store.Caller.StoredFilterRefusal(sub.Name, in.findFilterMistakes(sub.Rules.Filter))
}

// filterToStore returns the filter that an existing subscription has once a consumer has started on it, or refuses the
// consumer (LIB-2.12). An equal filter keeps its stored text, because markers such as $withdraw are found by their spelling.
func (in *Inbox) filterToStore(r txn.Reader, stored inbox.Subscription, c *Consumer) (string, error) {
	if in.expressions.Equal(stored.Rules.Filter, c.Filter) {
		return stored.Rules.Filter, nil
	}
	if stored.Rules.Filter == "" {
		history, err := readPullHistory(r, stored)
		if err != nil {
			return "", err
		}
		if history.IsEmpty() {
			return c.Filter, nil
		}
	}
	return "", r.Caller().NewOtherFilterError(stored, c.Subscriber, c.Filter)
}

// readPullHistory reads the signs that somebody has pulled from a subscription that has no filter.
func readPullHistory(r txn.Reader, sub inbox.Subscription) (jobs.PullHistory, error) {
	bindings, err := r.Bindings(sub.Name)
	if err != nil {
		return jobs.PullHistory{}, err
	}
	claimed, err := r.Claimed(sub.Name, max(sub.Scan-txn.BatchItems, 0), sub.Scan) // only the latest, to keep the cost flat
	if err != nil {
		return jobs.PullHistory{}, err
	}
	marks, err := readWorkerMarks(r, sub.Name)
	if err != nil {
		return jobs.PullHistory{}, err
	}
	return jobs.PullHistory{Bindings: bindings, HasClaims: len(claimed) > 0, HasUnfilteredWorker: marks.hasUnfilteredWorker}, nil
}

// CheckFilter returns an error if the worker must take no job under its subscription's filter (LIB-2.15).
func (w *Worker) CheckFilter(stored inbox.Subscription) error {
	return w.in.checkFilterFits(&w.consumer, stored)
}

// checkFilterFits refuses a stored filter that differs from the consumer's own. A consumer that names no queue has no
// filter of its own, and refuses only a mistyped one.
func (in *Inbox) checkFilterFits(c *Consumer, stored inbox.Subscription) error {
	switch {
	case c.Queue == "":
		return in.checkStoredFilter(stored)
	case in.expressions.Equal(stored.Rules.Filter, c.Filter):
		return nil
	}
	return in.store.Caller.NewOtherFilterError(stored, c.Subscriber, c.Filter)
}

// filterGuard is what a running consumer remembers about the stored filter (LIB-2.15).
type filterGuard struct {
	checkedFilter *string // the last one that was checked; nil before the first
	refusal       error   // why the consumer refuses checkedFilter, or nil
	isAwaitingFit bool    // a refusal has been logged, and the consumer has not resumed yet
}

// filterRefusal is like checkFilterFits, but parses a filter only when it has changed. It returns nil for the zero
// subscription, which a consumer has until it reads the rules.
func (c *consumerRun) filterRefusal(stored inbox.Subscription) error {
	if stored.Name == "" {
		return nil
	}
	if c.checkedFilter == nil || *c.checkedFilter != stored.Rules.Filter {
		c.checkedFilter, c.refusal = new(stored.Rules.Filter), c.in.checkFilterFits(&c.Consumer, stored)
	}
	return c.refusal
}

// isHeldByFilter reports whether the consumer must see a filter that fits before it looks for items again.
func (c *consumerRun) isHeldByFilter() bool {
	return c.isAwaitingFit || c.filterRefusal(c.bound.Subscription) != nil
}

// rereadFilter replaces the search for items while the consumer is held by the filter. It reads only the subscription,
// so its cost does not grow with the backlog.
func (c *consumerRun) rereadFilter(ctx context.Context) error {
	var bound inbox.BoundSubscription
	err := c.in.store.View(ctx, func(r txn.Reader) (err error) {
		bound, err = requireBound(r, c.Subscription, c.Subscriber)
		return err
	})
	if err != nil {
		return err
	}
	if err := c.checkSubscription(bound.Subscription); err != nil {
		return err
	}

	refusal := c.filterRefusal(bound.Subscription)
	fits := refusal == nil
	switch {
	case !fits && !c.isAwaitingFit:
		c.Log.ErrorContext(ctx, "the subscription's filter was replaced, so this worker takes no new jobs until the filter fits it again", "error", refusal)
	case fits && c.isAwaitingFit:
		c.Log.InfoContext(ctx, "the subscription's filter fits again, so this worker resumes taking jobs")
	}
	c.bound, c.ahead, c.noRetriesAt = bound, nil, 0
	c.mayHaveItems, c.isAwaitingFit = fits, !fits
	return nil
}
