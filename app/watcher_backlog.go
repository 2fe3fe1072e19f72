package app

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/domain/inbox"
)

// maxAdvanceTime is how long one look of a waiter spends on backlogs, during which it notices no other mail.
const maxAdvanceTime = time.Second

// advanceThroughBacklogs moves a waiter's bindings past long runs of rejected items, which the session's next hook
// might not get through (WAKE-2.10). It returns the plan without the batches for which that takes another look.
func (w *Watcher) advanceThroughBacklogs(ctx context.Context, plan inbox.Plan) (reachable inbox.Plan) {
	run := w.run
	for i, batch := range plan.Batches {
		window, name := run.windows[i], batch.Subscription.Name

		// A watcher that has seen the items arrive one by one never runs out of time, but a hook begins at the position,
		// and is only sure to scan one step.
		hasRunOutOfTime := window.More && plan.Delivered() == 0
		mayBeOutOfReach := len(batch.Items) > 0 && window.Bound.Newest-window.Bound.Position() > selection.StepItems
		hasBacklog := hasRunOutOfTime || mayBeOutOfReach

		stop, hasStopped := run.stoppedAt[name]
		isStopped := hasStopped && stop == window.Bound.Position()

		mayAdvance := hasBacklog && !isStopped && run.evaluators[name].IgnoresTime()
		if mayAdvance && !w.advance(ctx, window.Bound) {
			run.more = true
			continue
		}
		reachable.Batches = append(reachable.Batches, batch)
	}
	return reachable
}

// advance stores a binding's progress step by step, until a step has an item to deliver or the queue ends. It reports
// false if the time ran out first.
func (w *Watcher) advance(ctx context.Context, bound inbox.BoundSubscription) (isDone bool) {
	in, name := w.run.in, bound.Subscription.Name
	for {
		step, err := in.storeProgress(ctx, bound.Binding, selection.NewTimer(ctx, in.clock).ForOneStep())
		if err != nil || !step.isStored { // a store that cannot be written must not prevent a wake-up
			w.run.stoppedAt[name] = bound.Position()
			return true
		}

		delete(w.run.evaluators, name) // its results would grow with the backlog
		if !step.hasMore {
			return true
		}
		if w.run.timer.HasRunFor(maxAdvanceTime) {
			return false
		}
	}
}
