package librarytest

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// counts publishes n items one by one, and returns the lowest and the highest count of the queue.
func counts(t *testing.T, in *app.Inbox, n int) []int64 {
	ctx := t.Context()
	var seen []int64
	for range n {
		must(in.Publish(ctx, message("q", "0")))
		seen = append(seen, count(t, in))
	}
	return []int64{slices.Min(seen), slices.Max(seen)}
}

// Rules: RET-7.1, RET-7.2
func TestRunningPublisherAppliesTheDefaultLimitInSteps(t *testing.T) {
	short.Skip(t)
	onAllStores(t, func(t *testing.T, store storage.Store) {
		ctx := t.Context()
		in := inboxOn(store, app.Options{})
		fill(ctx, in, 10_000)
		equal(t, "a running publisher", counts(t, in, 450), []int64{10_000, 10_200})
		equal(t, "a first publish", counts(t, inboxOn(store, app.Options{}), 1), []int64{10_000, 10_000})
		counts(t, in, 5)
		fill(ctx, in, 1)
		equal(t, "a batch", count(t, in), 10_000)
		own := app.Options{Retention: func(string) inbox.Retention { return inbox.Retention{MaxItems: 10_000} }}
		equal(t, "a program's own limit", counts(t, inboxOn(store, own), 40), []int64{10_000, 10_000})
	})
}

// Rules: RET-7.1
func TestStepsCatchUpAfterABacklog(t *testing.T) {
	short.Skip(t)
	onAllStores(t, func(t *testing.T, store storage.Store) {
		ctx := t.Context()
		clock := &stillClock{ports.SystemClock(), 1000}
		in := inboxOn(store, app.Options{Clock: clock})
		must(in.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: new(inbox.DefaultRules("q"))}))
		fill(ctx, in, 11_000)
		equal(t, "while they are unread", counts(t, in, 250), []int64{11_001, 11_250})
		check(in.Unsubscribe(ctx, "s", "w"))
		clock.now++
		equal(t, "a second later", counts(t, in, 5), []int64{10_000, 11_000})
	})
}

// Rules: RET-6.1, RET-7.2
func TestConfiguredLimitIsExactAlsoIfItEqualsTheDefault(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		ctx := t.Context()
		log, notes := noting()
		config := filepath.Join(t.TempDir(), "config.yml")
		check(os.WriteFile(config, []byte("format: 1\nqueues:\n  q: {max_items: 10000}\n"), 0o600))
		box := must(tundish.Open(ctx, tundish.Options{Database: database, Config: config, Log: log}))
		defer box.Close()
		must(box.Publish(ctx, message("q", "0")))
		parkOne(t, box)
		fill(ctx, box.Inbox, 9999)
		equal(t, "items", counts(t, box.Inbox, 40), []int64{10_000, 10_000})
		equal(t, "dead letters", must(box.Overview(ctx)).Subscriptions[0].Parked, 0)
		equal(t, "warnings", *notes, nil)
	})
}

// parkOne makes a dead letter of the only item, and leaves the subscription.
func parkOne(t *testing.T, box *tundish.Inbox) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	check(box.Consume(ctx, tundish.Consumer{Subscription: "s", Subscriber: "w", Queue: "q", Log: workers.Log}, func(context.Context, tundish.Delivery) error {
		stop()
		return tundish.Park(nil)
	}))
	check(box.Unsubscribe(t.Context(), "s", "w"))
	equal(t, "dead letters", must(box.Overview(t.Context())).Subscriptions[0].Parked, 1)
}
