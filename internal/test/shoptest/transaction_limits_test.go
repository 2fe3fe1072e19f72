package shoptest

import (
	"io"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: RET-8.1, RET-8.2
func TestPublishersLimitsCountInTheProcessThatStoresItsMessages(t *testing.T) {
	of := func(limits tundish.RetentionLimits) *tundish.Retention { return &tundish.Retention{"orders": limits} }
	unlimited, three, minute := of(tundish.RetentionLimits{}), of(tundish.RetentionLimits{MaxItems: 3}), of(tundish.RetentionLimits{MaxAge: time.Minute})
	for _, c := range []struct {
		name              string
		publisher, worker *tundish.Retention
		wait              time.Duration
		kept              int64
	}{
		{"a worker's lower count", unlimited, three, 2 * time.Minute, 10},
		{"a worker's age limit", unlimited, minute, 2 * time.Minute, 10},
		{"a worker's lower count, a day later", unlimited, three, 24 * time.Hour, 10},
		{"a worker's age limit, a day later", unlimited, minute, 24 * time.Hour, 10},
		{"the publisher's lower count", three, nil, 2 * time.Minute, 5},
		{"the publisher's age limit", minute, nil, 2 * time.Minute, 5},
		{"the publisher's lower count, a day later", three, nil, 24 * time.Hour, 8},
		{"only the worker has limits", nil, three, 2 * time.Minute, 5},
	} {
		for _, way := range []string{"in a transaction", "scheduled"} {
			t.Run(c.name+"/"+way, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					folder := t.TempDir()
					s, path := openShop(t, folder), filepath.Join(folder, "inbox.db")
					publisher, worker := s.besideWith(t, path, c.publisher), s.besideWith(t, path, c.worker)
					five := slices.Repeat([]tundish.Message{order("1")}, 5)
					for _, m := range five {
						must(publisher.Publish(t.Context(), m))
					}
					if way == "scheduled" {
						for _, m := range five {
							m.Release = tundish.After(c.wait)
							must(publisher.Publish(t.Context(), m))
						}
					} else {
						publisher.commit(five...)
					}
					time.Sleep(c.wait)

					rules := inbox.DefaultRules("orders")
					rules.Start = inbox.StartNew // so only the five new items are safe from a count limit
					must(worker.Subscribe(t.Context(), app.Subscribe{Name: "audit", Subscriber: "ann", Rules: &rules}))
					check(worker.move())
					must(worker.Pull(t.Context(), app.Pull{Subscription: "audit", Subscriber: "ann"}, io.Discard))

					equal(t, "items", must(s.Overview(t.Context())).Queues[0].Items, c.kept)
				})
			})
		}
	}
}

// Rules: RET-8.1
func TestLimitsOfAReplicaThatADeployHasReplacedRemoveNoLaterMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		worker, path := openShop(t, folder), filepath.Join(folder, "inbox.db")
		replaced := worker.besideWith(t, path, &tundish.Retention{"orders": {MaxItems: 3}})
		current := worker.besideWith(t, path, &tundish.Retention{"orders": {MaxItems: 100}})
		current.commit(order("1"))
		replaced.commit(order("2"))
		check(replaced.Close())
		time.Sleep(time.Second)

		current.commit(order("3"), order("4"), order("5"))
		check(worker.move())

		equal(t, "orders", payloadsOf(worker.Inbox, "orders"), "1 2 3 4 5")
	})
}
