package librarytest

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// handleSome consumes until the handler was called n times, and returns the log.
func handleSome(t *testing.T, box *tundish.Inbox, c tundish.Consumer, n int, handle tundish.Handler) string {
	var log strings.Builder
	c.Log = slog.New(slog.NewTextHandler(&log, nil))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	check(box.Consume(ctx, c, func(ctx context.Context, d tundish.Delivery) error {
		if n--; n == 0 {
			stop()
		}
		return handle(ctx, d)
	}))
	return log.String()
}

// Rules: LIB-2.7
func TestOneNameKeepsTwoQueuesApart(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := open(t, database)
		var got []string
		handleNew := func(queue, payload string) string {
			must(box.Publish(t.Context(), message(queue, payload)))
			return handleSome(t, box, tundish.Consumer{Subscription: "billing", Queue: queue}, 1, func(_ context.Context, d tundish.Delivery) error {
				got = append(got, d.Queue+" "+string(d.Payload))
				return nil
			})
		}
		equal(t, "the first log", handleNew("emails", "1"), "")
		equal(t, "the name is logged", strings.Contains(handleNew("re/funds", "2"), "subscription=billing.re-funds-"), true)
		handleNew("re funds", "3")
		handleNew("emails", "4")
		must(box.Delete(t.Context(), "billing"))
		handleNew("re/funds", "5")
		equal(t, "handled", got, []string{"emails 1", "re/funds 2", "re funds 3", "emails 4", "re/funds 5"})
	})
}

// Rules: LIB-2.7
func TestConsumerEndsWhenItsSubscriptionIsMoved(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := open(t, database)
		must(box.Publish(t.Context(), message("refunds", "1")))
		must(box.Publish(t.Context(), message("emails", "2")))
		rules := inbox.DefaultRules("refunds")
		rules.Share, rules.Consume = inbox.One, inbox.OnAck
		err := box.Consume(t.Context(), tundish.Consumer{Subscription: "s", Queue: "emails"}, func(ctx context.Context, d tundish.Delivery) error {
			equal(t, "the queue", d.Queue, "emails")
			_, err := box.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules})
			return err
		})
		if err == nil || !strings.Contains(err.Error(), `moved from the queue "emails" to "refunds"`) {
			t.Errorf("got %v", err)
		}
	})
}

// Rules: LIB-2.4, LIB-7.1
func TestDeployUsesNoAttempt(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box, c := open(t, database), tundish.Consumer{Subscription: "s", Queue: "q", MaxAttempts: 2, Drain: -1}
		must(box.Publish(t.Context(), message("q", "1")))
		handleSome(t, box, c, 1, func(ctx context.Context, _ tundish.Delivery) error { <-ctx.Done(); return ctx.Err() })
		handleSome(t, box, c, 1, func(_ context.Context, d tundish.Delivery) error {
			equal(t, "the attempt", d.Attempt, 1)
			return tundish.Park(nil)
		})
		equal(t, "parked", payloads(t, box, app.List{Queue: "q", Subscription: "s", Parked: true}), []string{"1"})
	})
}
