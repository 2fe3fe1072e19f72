package app

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/stalebuild"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// Directory implements [private.Inbox].
func (p privateAPI) Directory(ctx context.Context) (all private.Directory, err error) {
	err = p.in.store.View(ctx, func(r txn.Reader) (err error) {
		if all.Queues, err = r.Queues(); err != nil {
			return err
		}
		if all.Subscriptions, err = r.Subscriptions(); err != nil {
			return err
		}
		all.Subscriptions = slices.DeleteFunc(all.Subscriptions, func(sub inbox.Subscription) bool { return sub.Reserves() != "" })
		all.Bindings, err = r.AllBindings()
		return err
	})
	return all, err
}

// CountLeases implements [private.Inbox].
func (p privateAPI) CountLeases(ctx context.Context, subscription string) (count int64, err error) {
	err = p.in.store.View(ctx, func(r txn.Reader) (err error) {
		count, err = r.CountLeases(subscription, storage.LeaseQuery{})
		return err
	})
	return count, err
}

// Deliveries implements [private.Inbox].
func (p privateAPI) Deliveries(
	ctx context.Context, items []inbox.Item, wanted func(inbox.Subscription) bool,
) (byItem map[int64][]tracking.Delivery, err error) {
	if len(items) == 0 {
		return nil, nil
	}
	err = p.in.store.View(ctx, func(r txn.Reader) error {
		byItem = map[int64][]tracking.Delivery{}
		readers, err := r.Readers(items[0].Queue)
		if err != nil {
			return err
		}
		claims, err := readClaims(r, items)
		if err != nil {
			return err
		}
		filterTime, stop := withCPUTimeout(ctx, overviewCPUTime, overviewWallTime)
		defer stop()
		for _, reader := range readers {
			if sub := reader.Subscription; sub.Reserves() != "" || !wanted(sub) {
				continue
			}
			e := p.in.newEvaluator(inbox.Rules{Filter: reader.Subscription.Rules.Filter}, p.in.now())
			for _, item := range items {
				facts := claims[claimKey{reader.Subscription.Name, item.ID}]
				facts.Subscription, facts.Bindings, facts.Item, facts.Now = reader.Subscription, reader.Bindings, item, e.now
				if facts.NeedsFilter() {
					if facts.Filter, err = e.tryFilter(filterTime, r, item); err != nil {
						return err
					}
				}
				byItem[item.ID] = append(byItem[item.ID], facts.Delivery())
			}
		}
		return nil
	})
	return byItem, err
}

// readClaims returns facts that have only the acks, leases and last errors of some items.
func readClaims(r txn.Reader, items []inbox.Item) (map[claimKey]tracking.Facts, error) {
	ids := make([]int64, len(items))
	for i, item := range items {
		ids[i] = item.ID
	}
	acks, err := r.Acks(ids)
	if err != nil {
		return nil, err
	}
	leases, err := r.LeasesOn(ids)
	if err != nil {
		return nil, err
	}
	failures, err := failuresOfLeases(r, leases)

	claims := map[claimKey]tracking.Facts{}
	for _, lease := range leases {
		claims[claimKey{lease.Subscription, lease.Item}] = tracking.Facts{Lease: &lease}
	}
	for _, failure := range failures {
		key := claimKey{failure.Subscription, failure.Item}
		claims[key] = tracking.Facts{Lease: claims[key].Lease, LastError: failure.Error}
	}
	for _, ack := range acks {
		claims[claimKey{ack.Subscription, ack.Item}] = tracking.Facts{Ack: &ack}
	}
	return claims, err
}

// tryFilter returns what the filter makes of an item, unless ctx ends first.
func (e *evaluator) tryFilter(ctx context.Context, r txn.Reader, item inbox.Item) (tracking.FilterOutcome, error) {
	if timedOut(ctx) {
		return tracking.FilterOutcome{IsUntried: true}, nil
	}
	if broken := e.compile(); broken != nil {
		return tracking.FilterOutcome{Error: broken.Error()}, nil
	}
	outcome, ok := e.evaluate(ctx, item, false)
	if !ok {
		return tracking.FilterOutcome{IsUntried: true}, nil
	}
	err := e.skipStaleBuild(ctx, r, item)
	return tracking.FilterOutcome{Rejects: e.evaluations[item.ID].result == inbox.NotMatched, Error: outcome.err}, err
}

// Rehearse implements [private.Inbox].
func (p privateAPI) Rehearse(ctx context.Context, rules inbox.Rules, limit int) (done private.Rehearsal, err error) {
	if err := rules.Check(); err != nil {
		return done, err
	}
	expressions := p.in.expressions
	done.FilterStray, done.TemplateStray = expressions.Stray(rules.Filter), expressions.Stray(rules.Template)
	done.FilterAssigns = expressions.Assigns(rules.Filter)
	err = p.in.store.View(ctx, func(r txn.Reader) error {
		done.Trials = nil
		e := p.in.newEvaluator(rules, p.in.now())
		e.maxBytes = inbox.DefaultMaxBytes
		if err := e.compile(); err != nil {
			return err
		}
		filterTime, stop := withCPUTimeout(ctx, overviewCPUTime, overviewWallTime)
		defer stop()
		return r.Scan(storage.Scan{Queue: rules.Queue, Descending: true, Limit: limit}, func(item inbox.Item) (bool, error) {
			e.evaluate(filterTime, item, true)
			e.laterEvents = stalebuild.Window{} // it only moves forward
			err := e.skipStaleBuild(filterTime, r, item)
			done.Trials = append(done.Trials, e.trialOf(filterTime, item))
			return !timedOut(filterTime), err
		})
	})
	slices.Reverse(done.Trials)
	return done, err
}

// trialOf describes the cached result for an item.
func (e *evaluator) trialOf(ctx context.Context, item inbox.Item) tracking.Trial {
	outcome := e.evaluations[item.ID]
	trial := tracking.Trial{Item: item.ID, Result: tracking.Match, Text: outcome.text, Error: outcome.err, Payload: item.Payload}
	switch {
	case outcome.result == inbox.NotMatched:
		trial.Result = string(tracking.Rejected)
	case outcome.result == inbox.Failed:
		trial.Result = string(tracking.FilterError)
	case outcome.result == inbox.Expired:
		trial.Result = string(tracking.Expired)
	case e.template != nil:
		if _, err := e.template.Render(ctx, e.document(item)); err != nil {
			trial.Result, trial.Error = tracking.TemplateError, err.Error()
		}
	}
	return trial
}
