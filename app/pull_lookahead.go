package app

import (
	"context"
	"math"

	"github.com/tundish-go/tundish/app/internal/selection"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// newLookaheadRun returns the pull of a consumer's [lookahead]. The consumer calls planSnapshot
// once, and then [pullRun.planTurn] in each turn.
//
// render replaces templates and the default text. fair makes retries share the workers with new
// items, and the consumer updates it between plans. The end of ctx does not limit the filter's time.
func (in *Inbox) newLookaheadRun(ctx context.Context, p Pull, fair *selection.RetryFairness, render func(inbox.Item) string) (*pullRun, error) {
	run, err := in.newPullRun(p)
	if err != nil {
		return nil, err
	}

	run.fair = fair
	run.render = render
	run.timer = selection.NewTimer(context.WithoutCancel(ctx), in.clock)
	return run, nil
}

// planTurn plans a lookahead's pull again under the write lock, with at most one item for each free
// worker. upcoming is what the turn has already read. It runs no expression, and cuts no payload.
func (p *pullRun) planTurn(ctx context.Context, r txn.Reader, upcoming *storage.Upcoming, freeWorkers int, now int64) (inbox.Plan, error) {
	p.now = now
	p.pull.Limit = int64(freeWorkers)
	p.pull.MaxBytes = math.MaxInt32

	p.claimed = selection.ClaimedItems{}
	if heads := upcoming.Heads; len(heads) > 0 {
		p.claimed = selection.ClaimedThrough(heads[len(heads)-1].ID, upcoming.Claimed)
	}

	return p.plan(ctx, turnReader{r, upcoming}, false)
}

// turnReader serves the queries of a lookahead's plan from data that the transaction has already
// read, which saves round trips.
type turnReader struct {
	txn.Reader
	upcoming *storage.Upcoming
}

func (r turnReader) Bound(_, _ string) (inbox.BoundSubscription, bool, error) {
	return r.upcoming.Bound, true, nil
}

// Scan yields the items that are already known, and then continues in the store. It supports only
// ascending scans for items without payloads.
func (r turnReader) Scan(scan storage.Scan, yield func(inbox.Item) (bool, error)) error {
	for _, head := range r.upcoming.Heads {
		if scan.Key != nil || head.ID <= scan.After {
			continue
		}
		if more, err := yield(head); err != nil || !more {
			return err
		}
		reachedEnd := scan.Limit == 1 || head.ID == r.upcoming.Bound.Newest
		if reachedEnd {
			return nil
		}
		scan.After = head.ID
		scan.Limit = max(0, scan.Limit-1)
	}
	return r.Reader.Scan(scan, yield)
}
