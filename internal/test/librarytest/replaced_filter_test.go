package librarytest

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
)

// Rules: LIB-2.15
func TestWorkerLogsEachReplacementOfItsFilterOnce(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := open(t, database)
		const own, other = ".payload > 0", ".payload > 1"

		// errorsOf runs a job for each filter, which it stores, and two more jobs. It counts the worker's errors.
		errorsOf := func(worker tundish.Consumer, filters ...string) int {
			var log strings.Builder
			worker.Log = slog.New(slog.NewTextHandler(&log, nil))
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()

			handled := 0
			must(box.Publish(ctx, message("q", "2")))
			check(box.Consume(ctx, worker, func(ctx context.Context, _ tundish.Delivery) error {
				if handled < len(filters) {
					rules := must(box.Overview(ctx)).Subscriptions[0].Rules
					rules.Filter = filters[handled]
					must(box.Subscribe(ctx, app.Subscribe{Name: "jobs", Subscriber: "worker", Rules: &rules}))
				}
				if handled++; handled == len(filters)+2 {
					stop()
					return nil
				}
				_, err := box.Publish(ctx, message("q", "2"))
				return err
			}))
			equal(t, "handled jobs", handled, len(filters)+2)
			return strings.Count(log.String(), `level=ERROR msg="the subscription's filter was replaced`)
		}

		worker := tundish.Consumer{Subscription: "jobs", Queue: "q", Filter: own}
		equal(t, "the same filter", errorsOf(worker, own), 0)
		equal(t, "other spacing", errorsOf(worker, ".payload>0"), 0)
		equal(t, "another filter, until it is restored", errorsOf(worker, other, own), 1)
		equal(t, "restored, and then removed", errorsOf(worker, other, own, ""), 2)
		equal(t, "a worker that follows the stored rules", errorsOf(tundish.Consumer{Subscription: "jobs"}, other), 0)
	})
}
