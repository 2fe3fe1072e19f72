package librarytest

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// withLeases publishes items to q, and gives the first ones leases in the subscription s, which has
// scanned so many items.
func withLeases(t *testing.T, store storage.Store, in *app.Inbox, items int, scan int64, leases []inbox.Lease) {
	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	must(in.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules}))
	fill(t.Context(), in, items)
	check(store.Update(t.Context(), func(tx storage.Writer) error {
		sub, _, err := tx.Subscription("s")
		sub.Scan = scan
		for i, lease := range leases {
			lease.Subscription, lease.Item = "s", int64(i+1)
			err = errors.Join(err, tx.PutLease(lease))
		}
		return errors.Join(err, tx.PutProgress(sub))
	}))
}

// consumeSome runs one worker until it has had n items, and returns them in order.
func consumeSome(t *testing.T, in *app.Inbox, c app.Consumer, n int, result error) (got []int64) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	c.Log = workers.Log
	check(in.Consume(ctx, c, func(_ context.Context, d app.Delivery) error {
		if got = append(got, d.ID); len(got) == n {
			stop()
		}
		return result
	}))
	return got
}

// wrappedReads wraps a store's snapshots as a user would.
type wrappedReads struct{ storage.Store }

func (s wrappedReads) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.Store.View(ctx, func(r storage.Reader) error { return fn(struct{ storage.Reader }{r}) })
}

// Rules: LIB-2.9
func TestWorkerAlternatesBetweenTheLongestDueRetryAndANewItem(t *testing.T) {
	onAllStores(t, func(t *testing.T, store storage.Store) {
		now := time.Now().Unix()
		leases := make([]inbox.Lease, 100) // more than a worker reads ahead
		for i := range leases {
			leases[i] = inbox.Lease{Granted: now - 500, Until: now - 100 - int64(i)}
		}
		in := inboxOn(store, app.Options{})
		withLeases(t, store, in, 105, 100, leases)
		c := app.Consumer{Subscription: "s"}
		equal(t, "the order", consumeSome(t, in, c, 6, nil), []int64{100, 101, 99, 102, 98, 103})
		equal(t, "through a wrapper", consumeSome(t, inboxOn(wrappedReads{store}, app.Options{}), c, 6, nil), []int64{97, 104, 96, 105, 95, 94})
	})
}

// Rules: PULL-1.4
func TestPullTakesTheLowestRetriesBehindAnyNumberOfOtherLeases(t *testing.T) {
	for name, c := range map[string]struct{ others, ended int }{
		"few ended": {1200, 5}, "many ended, first": {0, 200}, "many ended, across a page": {62, 200}, "many ended, far behind": {1200, 200},
	} {
		t.Run(name, func(t *testing.T) {
			onAllStores(t, func(t *testing.T, store storage.Store) {
				const now = 10_000
				var leases []inbox.Lease
				for i := range c.others {
					leases = append(leases, inbox.Lease{Granted: now, Until: now + 60, Attempts: 1, Parked: i%2 == 0})
				}
				for i := range c.ended {
					leases = append(leases, inbox.Lease{Granted: 1, Until: now - int64(i), Attempts: 1})
				}
				in := inboxOn(store, app.Options{Clock: &stillClock{ports.SystemClock(), now}})
				withLeases(t, store, in, len(leases)+1, int64(len(leases)), leases)
				var got []int64
				whole := func(item inbox.Item) { got = append(got, item.ID-int64(c.others)) }
				must(in.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "worker", Limit: 4, Whole: whole}, io.Discard))
				equal(t, "the retries", got, []int64{1, 2, 3, 4})
			})
		})
	}
}

// Rules: RET-6.1, RET-6.3
func TestDefaultAndHigherLimitsRemoveFinishedItemsAroundJobsThatWait(t *testing.T) {
	for name, limit := range map[string]int64{"default": 10_000, "higher": 10_100} {
		t.Run(name, func(t *testing.T) {
			onAllStores(t, func(t *testing.T, store storage.Store) {
				const now = 10_000
				in := inboxOn(store, app.Options{
					Clock: &stillClock{ports.SystemClock(), now}, Retention: func(string) inbox.Retention { return inbox.Retention{MaxItems: limit} },
				})
				postponed, due := inbox.Lease{Granted: now, Until: now + 86400}, inbox.Lease{Granted: 1, Until: 2}
				withLeases(t, store, in, int(limit), limit, []inbox.Lease{postponed, due, {Until: now, Attempts: 3, Parked: true}})
				fill(t.Context(), in, 600)
				equal(t, "items", count(t, in), limit+3)
				for id := range int64(3) {
					must(in.Item(t.Context(), id+1))
				}
			})
		})
	}
}

// Rules: RET-5.2, RET-6.1
func TestARaisedLimitKeepsDeadLettersFromAPublisherThatStillHasTheOldOne(t *testing.T) {
	onAllStores(t, func(t *testing.T, store storage.Store) {
		const now, oldLimit, raisedLimit = 10_000, 10_000, 10_100
		publisher := func(owner string, limit int64) *app.Inbox {
			return inboxOn(store, app.Options{
				Clock: &stillClock{ports.SystemClock(), now}, Owner: func() string { return owner },
				Configured: func(string) bool { return true },
				Retention:  func(string) inbox.Retention { return inbox.Retention{MaxItems: limit} },
			})
		}
		raised, old := publisher("raised", raisedLimit), publisher("old", oldLimit)
		withLeases(t, store, raised, raisedLimit, raisedLimit, []inbox.Lease{{Until: now, Attempts: 3, Parked: true}})
		fill(t.Context(), old, 10)
		equal(t, "dead letters", must(old.Overview(t.Context())).Subscriptions[0].Parked, 1)
		equal(t, "items", count(t, old), raisedLimit+1)
	})
}

// Rules: LIB-2.10
func TestDeadLettersOfASecondQueueAreFoundUnderTheConsumersName(t *testing.T) {
	onAllStores(t, func(t *testing.T, store storage.Store) {
		ctx, in := t.Context(), inboxOn(store, app.Options{})
		for _, queue := range []string{"invoices", "refunds", "invoices", "refunds"} {
			must(in.Publish(ctx, message(queue, "0")))
			consumeSome(t, in, app.Consumer{Subscription: "billing", Queue: queue}, 1, app.Park(errors.New(queue)))
		}
		parked := func(queue string) (ids []int64) {
			check(in.List(ctx, app.List{Queue: queue, Subscription: "billing", Parked: true, Limit: -1}, func(v app.ItemView) error {
				equal(t, "the error", v.Failures[0].Error, queue)
				ids = append(ids, v.ID)
				return nil
			}))
			return ids
		}
		equal(t, "those of the first queue", parked("invoices"), []int64{1, 3})
		equal(t, "those of the second queue", parked("refunds"), []int64{2, 4})
		equal(t, "unparked by id", must(in.Unpark(ctx, app.Unpark{Subscription: "billing", Items: []int64{1, 2}})), []int64{1, 2})
		equal(t, "left", append(parked("invoices"), parked("refunds")...), []int64{3, 4})
	})
}
