package app

import (
	"context"
	"errors"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The time in which one publish may run the filters of subscriptions (RET-4).
const (
	filterCPUTime  = 20 * time.Millisecond  // of the processor
	filterWallTime = 200 * time.Millisecond // of the clock
)

// errNotEvaluated stops a publish that would need to run filters under the lock.
var errNotEvaluated = errors.New("app: filters must be asked first")

// filterResults has the results of filters for items that retention removes. The
// filters run without the write lock, and the results are used under it (RET-4).
type filterResults struct {
	evaluators  map[string]*evaluator
	unevaluated []inbox.Loss // losses without a result
	final       bool         // run no more filters; losses without a result count
}

// requireResults returns errNotEvaluated if filters must run for some of the losses, unless settled
// is set.
func (f *filterResults) requireResults(in *Inbox, now int64, readers []inbox.QueueReader, losses []inbox.Loss) error {
	for _, r := range readers {
		rules := r.Subscription.Rules
		rules.Template = "" // only the filter is needed
		if e := f.evaluators[r.Subscription.Name]; e == nil || e.rules != rules {
			f.evaluators[r.Subscription.Name] = in.newEvaluator(rules, now)
		}
	}
	f.unevaluated = f.unevaluated[:0]
	for _, l := range losses {
		e := f.evaluators[l.Subscription]
		refuses := e.rules.Filter != "" || e.rules.Select == inbox.LatestPerKey || inbox.MailboxOwner(e.rules.Queue) != ""
		if _, known := e.evaluations[l.Item]; !known && !l.Certain && refuses {
			f.unevaluated = append(f.unevaluated, l)
		}
	}
	if len(f.unevaluated) > 0 && !f.final {
		return errNotEvaluated
	}
	return nil
}

// matches reports whether a removed item counts as dropped: the filter matched, or had
// no time. If the filter failed, it does not count (RET-4).
func (f *filterResults) matches(subscription string, item int64) bool {
	outcome, known := f.evaluators[subscription].evaluations[item]
	return !known || outcome.result == inbox.Matched || outcome.result == inbox.Expired
}

// runFilters runs the missing filters on a snapshot. Their time starts after they were
// compiled.
func (in *Inbox) runFilters(ctx context.Context, f *filterResults) error {
	f.final = true
	return in.store.View(ctx, func(r storage.Reader) error {
		f.compile()
		filterCtx, stop := withCPUTimeout(ctx, filterCPUTime, filterWallTime)
		defer stop()
		for _, l := range f.unevaluated {
			if filterCtx.Err() != nil {
				return nil
			}
			if err := f.evaluate(filterCtx, r, l); err != nil {
				return err
			}
		}
		return nil
	})
}

// compile compiles the missing filters. One that does not compile has stopped its subscription,
// so every item counts as lost (RET-4).
func (f *filterResults) compile() {
	for _, l := range f.unevaluated {
		e := f.evaluators[l.Subscription]
		if _, known := e.evaluations[l.Item]; !known && e.compile() != nil {
			e.evaluations[l.Item] = evaluation{result: inbox.Matched}
		}
	}
}

func (f *filterResults) evaluate(ctx context.Context, r storage.Reader, l inbox.Loss) error {
	e := f.evaluators[l.Subscription]
	if _, known := e.evaluations[l.Item]; known {
		return nil
	}
	item, found, err := r.Item(l.Item)
	if err != nil || !found {
		return err
	}
	if e.rules.Select == inbox.LatestPerKey && item.Key != nil {
		if superseded, err := e.isSuperseded(ctx, r, item); err != nil || superseded {
			e.evaluations[l.Item] = evaluation{result: inbox.NotMatched}
			return err
		}
	}
	e.evaluate(ctx, item, false)
	return e.skipOvertaken(ctx, r, item)
}
