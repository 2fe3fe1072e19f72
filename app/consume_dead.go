package app

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app/internal/parking"
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// logDeaths logs the jobs that have died outside a handler since the subscription last reported any, so that no worker
// has logged them. Any command may have parked them, and has stored only their number (LIB-17.3).
func (c *consumerRun) logDeaths(ctx context.Context, sub inbox.Subscription, count int64) {
	var losses []inbox.Failure
	err := c.in.store.View(ctx, func(r txn.Reader) (err error) {
		losses, err = latestFatalLosses(r, sub, count, c.in.now())
		return err
	})
	if err != nil {
		c.Log.WarnContext(ctx, "items were parked, but their ids could not be read", "parked", count, "error", err)
		return
	}

	for _, loss := range losses {
		c.Log.ErrorContext(ctx, "the last attempt ended without a result, and the item is parked; its worker may have crashed",
			"item", loss.Item, "attempt", loss.Attempt, "worker", loss.Owner, "lease_ended", time.Unix(loss.At, 0))
	}
	if others := count - int64(len(losses)); others > 0 {
		c.Log.WarnContext(ctx, "items were parked; tundish list --dead shows them", "parked", others)
	}
}

// latestFatalLosses returns up to count lost leases that have killed their jobs, the latest first. It searches only the
// newest dead letters, so that its cost is bounded.
func latestFatalLosses(r txn.Reader, sub inbox.Subscription, count, now int64) (losses []inbox.Failure, _ error) {
	dead, err := parking.LastLeases(r, sub, now, jobs.MaxCounted)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(dead, func(a, b inbox.Lease) int { return cmp.Compare(b.Until, a.Until) })

	for step := range slices.Chunk(dead, listPageItems) {
		histories, err := parking.ReadUnfinished(r, step, now)
		if err != nil {
			return nil, err
		}
		for _, lease := range step {
			if cause, _ := histories[lease.Item].OfAttempt(lease); cause.Kind == inbox.LeaseLost {
				losses = append(losses, cause)
			}
			if int64(len(losses)) == count {
				return losses, nil
			}
		}
	}
	return losses, nil
}
