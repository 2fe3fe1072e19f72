package app

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// checkFilterMistakes refuses a filter that compiles, but would skip every job or accept every job (LIB-2.16).
func (in *Inbox) checkFilterMistakes(filter string) error {
	if in.expressions.Assigns(filter) {
		return advice.NewAssignmentError(filter)
	}
	if field := in.expressions.Stray(filter); field != "" {
		return advice.NewStrayFieldError(filter, field)
	}
	return nil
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
	unfiltered, err := r.State(jobs.UnfilteredPrefix + sub.Name)
	if err != nil {
		return jobs.PullHistory{}, err
	}
	return jobs.PullHistory{Bindings: bindings, HasClaims: len(claimed) > 0, HasUnfilteredWorker: unfiltered.Version != 0}, nil
}

// recordUnfilteredWorker keeps other workers from giving the subscription a filter before its first item arrives.
func recordUnfilteredWorker(tx txn.Writer, subscription string) error {
	return tx.PutState(inbox.State{Name: jobs.UnfilteredPrefix + subscription, Version: 1, Data: []byte("{}")})
}

// noticeReplacedFilter logs an error when the stored filter stops being the consumer's own. The consumer goes on with
// the new one, because somebody has asked for it with a subscribe (LIB-2.15).
func (c *consumerRun) noticeReplacedFilter(ctx context.Context) {
	stored := c.bound.Subscription
	hasOwnFilter, hasReadRules := c.Queue != "", stored.Name != ""
	if !hasOwnFilter || !hasReadRules || stored.Rules.Filter == c.lastSeenFilter || ctx.Err() != nil {
		return
	}

	wasOwn := c.in.expressions.Equal(c.lastSeenFilter, c.Filter)
	c.lastSeenFilter = stored.Rules.Filter
	if wasOwn && !c.in.expressions.Equal(stored.Rules.Filter, c.Filter) {
		c.Log.ErrorContext(ctx, "the subscription's filter was replaced, so this worker now gets the items that match the new one, and cannot restart with its own; deploy the new filter, or restore the old one with tundish subscribe",
			"filter", c.Filter, "new_filter", stored.Rules.Filter)
	}
}
