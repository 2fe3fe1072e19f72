package postgres_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

func keyed(payload string) app.Message {
	return app.Message{Queue: "q", Key: new("k"), Payload: []byte(payload)}
}

// keyedPublishes returns each way to publish the message keyed("9") as an item.
func keyedPublishes(t *testing.T) map[string]func(client) error {
	ctx, m := t.Context(), keyed("9")
	change := func(old inbox.State, messages ...app.Message) app.StateChange {
		return app.StateChange{Name: "s", Version: old.Version, Queue: "q", Publish: messages, Data: func([]int64) ([]byte, error) { return []byte("1"), nil }}
	}
	return map[string]func(client) error{
		"Publish": func(c client) error { return onlyError(c.Publish(ctx, m)) },
		"a regular Publish": func(c client) error {
			in := must(app.New(app.Options{Store: onlyWrapped{c.store}, Expressions: jq.New(), Payloads: payload.New()}))
			return onlyError(in.Publish(ctx, m))
		},
		"PublishAll": func(c client) error { return onlyError(c.PublishAll(ctx, "q", []app.Draft{must(c.Prepare(ctx, m))})) },
		"PublishOnce": func(c client) error {
			return onlyError(app.InternalOf(c.Inbox).PublishOnce(ctx, "q", "d", []app.Draft{must(c.Prepare(ctx, m))}))
		},
		"Enqueue with a dedupe id": func(c client) error {
			return c.Enqueue(ctx, app.Message{Queue: "q", Key: m.Key, Payload: m.Payload, Dedupe: "d"})
		},
		"CommitState": func(c client) error { return onlyError(c.CommitState(ctx, change(inbox.State{}, m))) },
		"a periodic job": func(c client) error {
			old := must(c.CommitState(ctx, change(inbox.State{}))).State
			return app.InternalOf(c.Inbox).CommitKnownState(ctx, old, change(old, m))
		},
		"a relay": func(c client) error {
			return onlyError(app.InternalOf(c.Inbox).PublishRelayed(ctx, nil, []inbox.Scheduled{{Queue: "q", Key: m.Key, Payload: m.Payload}}, nil))
		},
	}
}

// Rules: LIB-18.8, LIB-4.4
func TestMessageWithAKeyFollowsTheBacklogOfAnotherProcess(t *testing.T) {
	short.Skip(t)
	const backlog = 2*inbox.MaxRelease + 100
	for name, publish := range keyedPublishes(t) {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			c := newEnqueuer(t, p.address)
			leaveWaiting(t, c, "0", backlog)
			if err := publish(c); err != nil {
				t.Fatal(err)
			}
			p.hasPayloads(t, "item", "1 2"+strings.Repeat(" 0", backlog)+" 9")
		})
	}
}

// Rules: LIB-18.8
func TestMessageWithAKeyFollowsABacklogOfLargeMessages(t *testing.T) {
	short.Skip(t)
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	p.runScript(t, fmt.Sprintf(`INSERT INTO @.scheduled SELECT nextval('@.caller_number'), 'q', 5, 5, false, 0, '', 'k',
  convert_to(repeat('1', %d), 'UTF8') FROM generate_series(1, 3)`, app.MaxPayloadBytes/2))
	if id := must(c.Publish(t.Context(), keyed("9"))).ID; id != 6 {
		t.Errorf("the message has the id %d, want 6", id)
	}
}

// Rules: LIB-18.8
func TestConcurrentCallsWithKeysAllFollowABacklog(t *testing.T) {
	const backlog, callers = 4 * inbox.MaxRelease, 40
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	leaveWaiting(t, c, "0", backlog)
	var all sync.WaitGroup
	for n := range callers {
		all.Go(func() {
			m := keyed("9")
			if n%4 == 0 {
				m = app.Message{Queue: "q", Payload: []byte("8")}
			}
			if done, err := c.Publish(t.Context(), m); err != nil || done.ID == 0 {
				t.Errorf("got %+v, with the error %v", done, err)
			}
		})
	}
	all.Wait()

	items := strings.Fields(p.payloads(t, "item"))
	if len(items) != 2+backlog+callers || slices.Contains(items[slices.Index(items, "9"):], "0") {
		t.Errorf("there are %d items, and the first with a key is at %d", len(items), slices.Index(items, "9"))
	}
}

// refilledStore calls refill before each regular write.
type refilledStore struct {
	onlyWrapped
	refill func()
}

func (s refilledStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	s.refill()
	return s.onlyWrapped.Update(ctx, fn)
}

// Messages arrive faster than they are numbered.
// Rules: LIB-18.8
func TestMessageWithAKeyDoesNotWaitForLaterArrivals(t *testing.T) {
	p := direct(t).(place)
	other, writes := newEnqueuer(t, p.address), 0
	c := newClientOf(t, openPatiently(t, p.address), func(s storage.Store) storage.Store {
		return refilledStore{onlyWrapped{s.(*postgres.Store)}, func() {
			if writes++; writes > 5 {
				t.Fatal("the publish keeps numbering")
			}
			leaveWaiting(t, other, strconv.Itoa(writes), inbox.MaxRelease+100)
		}}
	})
	if id := must(c.Publish(t.Context(), keyed("9"))).ID; id <= 2+inbox.MaxRelease+100 {
		t.Errorf("the message has the id %d", id)
	}
}

// laggingClock can be a minute behind until the next round trip, as if the server's last answer had been delayed.
type laggingClock struct {
	still
	store *postgres.Store
	until int64 // it lags until the store has made more round trips than this
}

func (c *laggingClock) Now() time.Time {
	if c.store.Trips() <= c.until {
		return c.store.Clock().Now().Add(-time.Minute)
	}
	return c.store.Clock().Now()
}

// Rules: LIB-18.8
func TestMessageWithAKeyFollowsOneThatIsDueOnlyByTheServersClock(t *testing.T) {
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	clock := &laggingClock{still: still{c.store.Clock()}, store: c.store}
	in := must(app.New(app.Options{Store: c.store, Clock: clock, Expressions: jq.New(), Payloads: payload.New()}))
	must(in.Publish(t.Context(), keyed("3")))
	must(c.store.ScheduleIn(t.Context(), connectTo(t, p).QueryRow, must(c.Prepare(t.Context(), keyed("4"))).Scheduled))

	clock.until = c.store.Trips()
	must(in.Publish(t.Context(), keyed("5")))
	p.hasPayloads(t, "item", "1 2 3 4 5")
}

// countedStore counts the queries for scheduled messages in regular writes.
type countedStore struct {
	onlyWrapped
	queries *int
}

type countedWriter struct {
	storage.Writer
	queries *int
}

func (s countedStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.onlyWrapped.Update(ctx, func(w storage.Writer) error { return fn(countedWriter{w, s.queries}) })
}

func (w countedWriter) Scheduled(query storage.ScheduleQuery, yield func(inbox.Scheduled) (bool, error)) error {
	*w.queries++
	return w.Writer.Scheduled(query, yield)
}

// Rules: LIB-18.8, PG-6.6
func TestKeyCostsNothingWithoutABacklog(t *testing.T) {
	short.Skip(t)
	const waiting, reminder = "nextval('@.caller_number')", "-nextval('@.caller_number')"
	for name, c := range map[string]struct {
		number, queue string
		at, count     int
		fillsBatch    bool
	}{
		"nothing is scheduled":        {number: waiting, queue: "q", at: 5},
		"a few messages await ids":    {number: waiting, queue: "q", at: 5, count: inbox.MaxRelease - 1},
		"another queue has a backlog": {number: waiting, queue: "other", at: 5, count: 600},
		"many messages are delayed":   {number: waiting, queue: "q", at: 2000, count: 600},
		"one batch awaits ids":        {number: waiting, queue: "q", at: 5, count: inbox.MaxRelease, fillsBatch: true},
		"many reminders are due":      {number: reminder, queue: "q", at: 5, count: 600, fillsBatch: true},
	} {
		t.Run(name, func(t *testing.T) {
			p, queries := direct(t).(place), 0
			optimistic := newBusy(t, p.address, app.Options{})
			wrapped := openPatiently(t, p.address)
			defer wrapped.Close()
			regular := newBusy(t, p.address, app.Options{Store: countedStore{onlyWrapped{wrapped}, &queries}})
			next := func(key *string) func() app.Message {
				return func() app.Message {
					p.runScript(t, fmt.Sprintf("DELETE FROM @.scheduled; INSERT INTO @.scheduled SELECT %s, '%s', %d, 0, false, 0, '', NULL, '0' FROM generate_series(1, %d)",
						c.number, c.queue, c.at, c.count))
					return app.Message{Key: key}
				}
			}

			optimistic.publish(next(nil)()) // the server has answered recently
			if n := optimistic.fewest(next(new("k"))); n != 1 {
				t.Errorf("an optimistic publish takes %d round trips, want 1", n)
			}

			count := func(key *string) int {
				queries = 0
				regular.publish(next(key)())
				return queries
			}
			want := count(nil)
			if c.fillsBatch { // one query shows that nothing more waits
				want++
			}
			if got := count(new("k")); got != want {
				t.Errorf("a regular publish makes %d queries, want %d", got, want)
			}
		})
	}
}
