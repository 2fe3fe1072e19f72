package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// lockMeter counts the round trips of each transaction that writes. Its clock moves on between a
// pull's snapshot and its lock, so that the pull plans again.
type lockMeter struct {
	*postgres.Store
	clock   *steppedClock
	longest int64
}

type steppedClock struct {
	ports.Clock
	now int64
}

func (c *steppedClock) Now() time.Time { return time.Unix(c.now, 0) }

func (m *lockMeter) Update(ctx context.Context, fn func(storage.Writer) error) error {
	m.clock.now++
	before := m.Trips()
	defer func() { m.longest = max(m.longest, m.Trips()-before) }()
	return m.Store.Update(ctx, fn)
}

// lockScene is an inbox whose commands each get hundreds of items.
type lockScene struct {
	*app.Inbox
	t     *testing.T
	meter *lockMeter
}

// holds fails if a transaction of a call would hold the lock for a second, 60 ms from the server.
func (s lockScene) holds(what string, call func(context.Context) error) {
	s.t.Helper()
	const most = 16
	s.meter.longest = 0
	if err := call(s.t.Context()); err != nil {
		s.t.Fatalf("%s: %v", what, err)
	}
	if s.t.Logf("%s: %d", what, s.meter.longest); s.meter.longest > most {
		s.t.Errorf("%s took %d round trips under the lock, want at most %d", what, s.meter.longest, most)
	}
}

func (s lockScene) subscribe(name, subscriber string, rules inbox.Rules) {
	s.t.Helper()
	if _, err := s.Subscribe(s.t.Context(), app.Subscribe{Name: name, Subscriber: subscriber, Rules: &rules}); err != nil {
		s.t.Fatal(err)
	}
}

// publish stores messages with dedupe ids, and returns their ids.
func (s lockScene) publish(queue string, n int, release inbox.When) (ids []int64) {
	s.t.Helper()
	s.holds("publishing to "+queue, func(ctx context.Context) (err error) {
		drafts := make([]app.Draft, n)
		for i := 0; i < n && err == nil; i++ {
			drafts[i], err = s.Prepare(ctx, app.Message{Queue: queue, Payload: []byte("1"), Dedupe: fmt.Sprint(s.meter.clock.now, "-", i), Release: release})
		}
		done, failed := s.PublishAll(ctx, queue, drafts)
		for _, one := range done {
			ids = append(ids, one.ID)
		}
		return errors.Join(err, failed)
	})
	return ids
}

func (s lockScene) pull(what, subscription, subscriber string, want int64) {
	s.t.Helper()
	s.holds(what, func(ctx context.Context) error {
		done, err := s.Pull(ctx, app.Pull{Subscription: subscription, Subscriber: subscriber, MaxBytes: 1 << 20, Whole: func(inbox.Item) {}}, io.Discard)
		if err == nil && done.Delivered != want {
			err = fmt.Errorf("it delivered %d items", done.Delivered)
		}
		return err
	})
}

func onlyError[T any](_ T, err error) error { return err }

func newLockScene(t *testing.T) lockScene {
	p := direct(t).(place)
	store, err := postgres.Open(p.server.Pooled(p.schema)) // nothing is prepared, as in a short process
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	meter := &lockMeter{Store: store, clock: &steppedClock{store.Clock(), 1000}}
	in, err := app.New(app.Options{
		Store: meter, Clock: meter.clock, Expressions: jq.New(), Payloads: payload.New(),
		Retention: func(queue string) inbox.Retention {
			if queue == "short" {
				return inbox.Retention{MaxItems: 40}
			}
			return inbox.DefaultRetention()
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return lockScene{in, t, meter}
}

func leasing(queue string, attempts int64) inbox.Rules {
	rules := inbox.DefaultRules(queue)
	rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, attempts
	return rules
}

// Rules: PG-6.7
func TestChangingManyLeasesTakesFewRoundTripsUnderTheLock(t *testing.T) {
	const many = 300
	s := newLockScene(t)
	s.subscribe("s", "w", leasing("q", 2))
	ids := s.publish("q", many, inbox.When{})
	nack := func(ctx context.Context) error {
		return onlyError(s.Nack(ctx, app.Nack{Items: ids, Subscriber: "w", Reason: "503"}))
	}
	s.pull("a pull", "s", "w", many)
	s.holds("extend", func(ctx context.Context) error {
		return onlyError(s.Extend(ctx, app.Extend{Items: ids, Subscriber: "w", Lease: 99}))
	})
	s.holds("nack", nack)
	s.pull("a pull of retries", "s", "w", many)
	s.holds("a nack that parks", nack)

	before, reasons := s.meter.Trips(), 0
	err := s.List(t.Context(), app.List{Queue: "q", Subscription: "s", Parked: true, Limit: -1}, func(v app.ItemView) error {
		reasons += len(v.Failures)
		return nil
	})
	var export strings.Builder
	err = errors.Join(err, onlyError(s.Export(t.Context(), app.Export{}, &export)))
	reasons += strings.Count(export.String(), `"error":"503"`)
	const reasonsPerJob = 3 // the list has the last of its two errors, and the export has both
	if trips := s.meter.Trips() - before; err != nil || reasons != reasonsPerJob*many || trips > many/4 {
		t.Errorf("a list and an export found %d reasons in %d round trips: %v", reasons, trips, err)
	}

	s.holds("unpark", func(ctx context.Context) error {
		return onlyError(s.Unpark(ctx, app.Unpark{Items: ids, Subscription: "s"}))
	})
	s.pull("a pull of unparked items", "s", "w", many)
	s.holds("ack", func(ctx context.Context) error {
		return onlyError(app.InternalOf(s.Inbox).AckMany(ctx, app.AckMany{Items: ids[:100], Subscriber: "w"}))
	})
	s.holds("ack --through", func(ctx context.Context) error {
		return onlyError(app.InternalOf(s.Inbox).AckMany(ctx, app.AckMany{Through: ids[199], Subscriber: "w"}))
	})
	ids = ids[200:]
	s.holds("nack", nack)
	s.holds("delete", func(ctx context.Context) error { return onlyError(s.Delete(ctx, "s")) })
}

// Rules: PG-6.7, TIME-5.2
func TestRepeatingManyRemindersTakesFewRoundTripsUnderTheLock(t *testing.T) {
	s := newLockScene(t)
	drafts := make([]app.Draft, 200)
	for i := range drafts {
		var err error
		reminder := app.Message{Queue: "q", Payload: []byte("1"), Dedupe: fmt.Sprint(i), Release: inbox.When{In: 7 * inbox.DedupeTTL}}
		if drafts[i], err = s.Prepare(t.Context(), reminder); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		s.holds("publishing reminders", func(ctx context.Context) error { return onlyError(s.PublishAll(ctx, "q", drafts)) })
		s.meter.clock.now += 2 * inbox.DedupeTTL
	}
	if waiting, err := s.ListScheduled(t.Context(), "q", -1); len(waiting) != len(drafts) || err != nil {
		t.Errorf("%d reminders wait, with the error %v; want %d", len(waiting), err, len(drafts))
	}
}

// Rules: PG-6.7
func TestManyMessagesAndReadersTakeFewRoundTripsUnderTheLock(t *testing.T) {
	const many = 200
	s := newLockScene(t)
	onAck := inbox.DefaultRules("q")
	onAck.Consume = inbox.OnAck
	s.subscribe("s", "v", onAck)
	s.subscribe("s", "w", onAck)
	s.publish("q", many, inbox.When{In: 1})
	s.meter.clock.now++
	s.pull("a pull that releases messages", "s", "v", many)
	s.holds("ack --through", func(ctx context.Context) error {
		return onlyError(app.InternalOf(s.Inbox).AckMany(ctx, app.AckMany{Through: many, Subscriber: "v"}))
	})
	s.pull("a pull of what another has acked", "s", "w", many)
	s.publish("q", many, inbox.When{In: 1000})
	s.holds("purge", func(ctx context.Context) error { return onlyError(s.Purge(ctx, app.Purge{Queue: "q"})) })

	for n := range 30 { // each begins at another position
		s.publish("short", 1, inbox.When{})
		rules := leasing("short", 3)
		rules.Start = inbox.StartNew
		s.subscribe(fmt.Sprint("s", n), "w", rules)
		s.holds("unsubscribe", func(ctx context.Context) error { return s.Unsubscribe(ctx, fmt.Sprint("s", n), "w") })
	}
	ids := s.publish("short", 100, inbox.When{})
	s.holds("a state that publishes and withdraws", func(ctx context.Context) error {
		change := app.StateChange{Name: "branch", Queue: "short", Withdraw: ids, Data: func([]int64) ([]byte, error) { return []byte("1"), nil }}
		for n := range 30 {
			change.Publish = append(change.Publish, app.Message{Payload: []byte("1"), Dedupe: fmt.Sprint("state", n)})
		}
		return onlyError(s.CommitState(ctx, change))
	})

	box, _ := inbox.Mailbox("ann")
	s.subscribe(box, "ann", inbox.DefaultRules(box))
	ids = s.publish(box, many, inbox.When{})
	slices.Reverse(ids)
	s.holds("an ack of unread mail", func(ctx context.Context) error {
		return onlyError(app.InternalOf(s.Inbox).AckMany(ctx, app.AckMany{Items: ids, Subscriber: "ann"}))
	})
}
