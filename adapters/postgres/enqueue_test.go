package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func (c client) enqueue(t *testing.T, payload string) {
	t.Helper()
	if err := c.Enqueue(t.Context(), app.Message{Queue: "q", Payload: []byte(payload)}); err != nil {
		t.Fatal(err)
	}
}

// newEnqueuer returns a client whose next Enqueue takes the fast way. It has stored the items 1 and 2 in the queue q.
func newEnqueuer(t *testing.T, address string) client {
	t.Helper()
	c := newClient(t, address)
	c.enqueue(t, "1") // a process's first write checks the schema, so this one publishes
	c.enqueue(t, "2")
	app.InternalOf(c.Inbox).FinishEnqueues()
	return c
}

// whileLocked calls fn while another process holds the inbox's lock.
func (p place) whileLocked(t *testing.T, fn func()) {
	t.Helper()
	holder := openPatiently(t, p.address)
	defer holder.Close()
	if err := holder.Update(t.Context(), func(storage.Writer) error { fn(); return nil }); err != nil {
		t.Fatal(err)
	}
}

// payloads returns those of a table's rows in the queue q, in their order.
func (p place) payloads(t *testing.T, table string) string {
	t.Helper()
	order := map[string]string{"item": "id", "scheduled": "at, number"}[table]
	return p.server.Query(t, fmt.Sprintf(
		"SELECT COALESCE(string_agg(convert_from(payload, 'UTF8'), ' ' ORDER BY %s), '') FROM %s.%s WHERE queue = 'q'", order, p.schema, table))
}

func (p place) hasPayloads(t *testing.T, table, want string) {
	t.Helper()
	if got := p.payloads(t, table); got != want {
		t.Errorf("the table %s has %.200q, want %.200q", table, got, want)
	}
}

// leaveWaiting enqueues n messages as a process does that is killed at once.
func leaveWaiting(t *testing.T, c client, payload string, n int) {
	t.Helper()
	messages := slices.Repeat([]inbox.Scheduled{{Queue: "q", Payload: []byte(payload)}}, n)
	done, err := c.store.Capabilities().Enqueue(t.Context(), storage.EnqueueRequest{Messages: messages})
	if err != nil || !done.Stored || done.LastNumber < storage.FirstLocklessNumber {
		t.Fatalf("got %+v, with the error %v", done, err)
	}
}

// Rules: LIB-18.1, LIB-18.4
func TestEnqueueWaitsForNoOtherWriter(t *testing.T) {
	for name, at := range map[string]func() place{
		"direct":    func() place { return direct(t).(place) },
		"pgbouncer": func() place { return pooled(t).(place) },
		"a role that owns no table": func() place {
			p := direct(t).(place)
			p.prepare(t)
			return p.asMember(t)
		},
		"serializable by default": func() place {
			p := direct(t).(place)
			p.address += "&options=-c%20default_transaction_isolation%3Dserializable"
			return p
		},
	} {
		p := at()
		t.Run(name, func(t *testing.T) {
			c := newEnqueuer(t, p.address)
			p.whileLocked(t, func() {
				for range 20 { // enough to prepare the statement
					c.enqueue(t, "3")
				}
				p.hasPayloads(t, "scheduled", "3"+strings.Repeat(" 3", 19))
			})
			eventually(t, "the messages are items", func() bool { return p.payloads(t, "item") == "1 2"+strings.Repeat(" 3", 20) })
		})
	}
}

// Rules: LIB-18.1
func TestEnqueueRequestTakesOneRoundTrip(t *testing.T) {
	c := newEnqueuer(t, direct(t).(place).address)
	trips := func() int64 {
		before := c.store.Trips()
		leaveWaiting(t, c, "3", 2)
		return c.store.Trips() - before
	}
	if n := min(trips(), trips(), trips()); n != 1 { // a stall adds a question for the time
		t.Errorf("it takes %d round trips", n)
	}
}

// Rules: LIB-18.1, LIB-18.6
func TestEnqueueStoresTheItemsThatPublishDoes(t *testing.T) {
	expiry := inbox.When{At: time.Now().Unix() + 100_000}
	run := func(p place, wrap func(*postgres.Store) storage.Store) string {
		store := openPatiently(t, p.address)
		defer store.Close()
		keepThirty := func(string) inbox.Retention { return inbox.Retention{MaxItems: 30} }
		in := must(app.NewInternal(app.Options{Store: wrap(store), Expressions: jq.New(), Payloads: payload.New(), Retention: keepThirty}))
		random, results := rand.New(rand.NewPCG(1, 0)), new(strings.Builder)
		for n := range 150 {
			m := []app.Message{
				{}, {Key: new("NULL")}, {Key: new(`k'\"{`)}, {KeySelector: ".n"}, {Expires: expiry}, {Dedupe: strconv.Itoa(n % 5)},
				{Release: inbox.When{At: expiry.At}, Key: new("later")}, {Expires: inbox.When{At: 1}},
			}[random.IntN(8)]
			m.Queue, m.Payload = "q", fmt.Appendf(nil, `{"n": %d, "text": "\\ é"}`, n)
			fmt.Fprintln(results, domain.CodeOf(in.Enqueue(t.Context(), m)))
		}
		in.FinishEnqueues()
		const dump = `SELECT (SELECT string_agg((id, seq, key, expires, payload)::text, E'\n' ORDER BY id) FROM %[1]s.item)
  || (SELECT string_agg((number, at, key, payload)::text, E'\n' ORDER BY number) FROM %[1]s.scheduled)`
		return results.String() + p.server.Query(t, fmt.Sprintf(dump, p.schema))
	}

	got := run(direct(t).(place), func(s *postgres.Store) storage.Store { return s })
	if want := run(direct(t).(place), func(s *postgres.Store) storage.Store { return onlyWrapped{s} }); got != want {
		t.Errorf("without the lock:\n%s\nthrough a wrapper:\n%s", got, want)
	}
}

// Rules: LIB-18.1
func TestEnqueueRequestKeepsTheFieldsOfEachMessage(t *testing.T) {
	c := newEnqueuer(t, direct(t).(place).address)
	messages := []inbox.Scheduled{
		{Queue: "a", Payload: []byte("1"), Key: new("NULL")}, {Queue: "b", Payload: []byte(`"\\"`), ExpiresAt: 1 << 40}, {Queue: "a", Payload: []byte("3")},
	}
	done := must(c.store.Capabilities().Enqueue(t.Context(), storage.EnqueueRequest{Messages: messages}))

	var got, want []string
	for _, m := range must(c.ListScheduled(t.Context(), "", -1)) {
		got = append(got, string(app.ScheduledJSON(m)))
	}
	for i, m := range messages {
		m.At, m.Number = done.At, done.LastNumber-2+int64(i)
		want = append(want, string(app.ScheduledJSON(m)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Rules: LIB-18.2, PG-3.1, PG-3.2
func TestEnqueueOutlivesALostCommit(t *testing.T) {
	for _, loss := range []pgtest.Loss{pgtest.Answer, pgtest.Request, pgtest.Late} {
		p := direct(t).(place)
		proxy := p.server.Proxy(t)
		c := newEnqueuer(t, proxy.Address(p.schema))
		proxy.Lose(loss)
		if c.enqueue(t, "3"); loss == pgtest.Late {
			proxy.Deliver()
		}
		if p.server.Query(t, "SELECT count(*) FROM "+p.schema+".token WHERE lost") == "0" {
			t.Errorf("loss %d: no commit was in doubt", loss)
		}
		c.publish(t)
		p.hasPayloads(t, "item", "1 2 3 1")
		p.hasPayloads(t, "scheduled", "")
	}
}

// Rules: LIB-18.2, PG-12.4
func TestEnqueueRefusesANewerSchema(t *testing.T) {
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	p.server.Query(t, "UPDATE "+p.schema+".tundish SET version = 99, oldest_client = 99")
	if err := c.Enqueue(t.Context(), app.Message{Queue: "q", Payload: []byte("3")}); domain.CodeOf(err) != domain.Newer {
		t.Errorf("got %v", err)
	}
	p.hasPayloads(t, "scheduled", "")
}

// Rules: LIB-18.2, PG-12.4
func TestEnqueueThatHasWaitedForAMigrationRefusesTheNewerSchema(t *testing.T) {
	for _, level := range []string{"read committed", "repeatable read", "serializable"} {
		p := direct(t).(place)
		t.Run(level, func(t *testing.T) {
			option := "&options=-c%20default_transaction_isolation%3D" + strings.ReplaceAll(level, " ", "%5C%20")
			c, migration := newEnqueuer(t, p.address+option), connectTo(t, p)
			must(migration.Exec(t.Context(), "BEGIN; LOCK TABLE tundish; UPDATE tundish SET version = 99, oldest_client = 99"))
			result := make(chan error, 1)
			go func() { result <- c.Enqueue(t.Context(), app.Message{Queue: "q", Payload: []byte("3")}) }()
			eventually(t, "the call waits for the migration", func() bool {
				return p.server.Query(t, "SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = '"+p.schema+".tundish'::regclass") != "0"
			})

			must(migration.Exec(t.Context(), "COMMIT"))
			if err := <-result; domain.CodeOf(err) != domain.Newer {
				t.Errorf("got %v", err)
			}
			p.hasPayloads(t, "scheduled", "")
		})
	}
}

// Rules: LIB-18.2, PG-14.1
func TestEnqueueNoticesARestoredDumpBeforeItWrites(t *testing.T) {
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	dump(t, p.server, p.schema)()
	c.enqueue(t, "3")
	p.hasPayloads(t, "item", "1 2 3") // only a publish has an item by now
	if got := p.server.Query(t, "SELECT max(id) > 1000000 FROM "+p.schema+".item"); got != "true" {
		t.Error("the ids have not skipped ahead")
	}
}

// Rules: LIB-18.2, PG-3.2
func TestEnqueueThatWaitsForAMigrationEndsWithItsContext(t *testing.T) {
	p := direct(t).(place)
	c, migration := newEnqueuer(t, p.address), connectTo(t, p)
	must(migration.Exec(t.Context(), "BEGIN; LOCK TABLE tundish"))
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	err := c.Enqueue(ctx, app.Message{Queue: "q", Payload: []byte("3")})
	must(migration.Exec(t.Context(), "COMMIT"))
	if code := domain.CodeOf(err); code != domain.Deadline && code != domain.Busy || errors.Is(err, storage.ErrUnknown) {
		t.Errorf("got %v", err)
	}
	c.publish(t)
	p.hasPayloads(t, "item", "1 2 1")
}

// Rules: LIB-18.6
func TestEnqueuePublishesForARoleThatMayNotUseTheSequence(t *testing.T) {
	p := direct(t).(place)
	p.prepare(t)
	p.server.Query(t, "REVOKE ALL ON "+p.schema+".caller_number FROM PUBLIC")
	c := newEnqueuer(t, p.asMember(t).address)
	c.enqueue(t, "3")
	p.hasPayloads(t, "item", "1 2 3")
}

// Rules: LIB-18.6
func TestEnqueuePublishesUnderAClockOfTheCaller(t *testing.T) {
	p := direct(t).(place)
	b := newBusy(t, p.address, app.Options{})
	if err := b.Enqueue(t.Context(), app.Message{Queue: "q", Payload: []byte("2")}); err != nil || count(t, b.store) != 81 {
		t.Errorf("there are %d items, and the error is %v", count(t, b.store), err)
	}
}

// Rules: LIB-18.1, RET-8.1
func TestEnqueuedMessagesKeepTheLimitsOfTheirPublisher(t *testing.T) {
	p := direct(t).(place)
	c, other := newEnqueuer(t, p.address), openPatiently(t, p.address)
	defer other.Close()
	keepOne := func(string) inbox.Retention { return inbox.Retention{MaxItems: 1} }
	worker := must(app.New(app.Options{Store: other, Expressions: jq.New(), Payloads: payload.New(), Retention: keepOne, Owner: func() string { return "worker" }}))
	must(worker.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "w", Rules: new(inbox.DefaultRules("q"))}))
	must(worker.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "w"}, io.Discard))

	leaveWaiting(t, c, "3", 2)
	must(worker.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "w"}, io.Discard))
	p.hasPayloads(t, "item", "1 2 3 3")
}

// Rules: LIB-18.5, SUB-4.1, SEEK-1.3
func TestStartNewAndSeekPassOverMessagesThatStillWait(t *testing.T) {
	onlyNew := inbox.DefaultRules("q")
	onlyNew.Start = inbox.StartNew
	for name, test := range map[string]struct {
		before, move app.Subscribe
	}{
		"a new subscription": {move: app.Subscribe{Name: "s", Subscriber: "w", Rules: &onlyNew}},
		"a new subscriber":   {before: app.Subscribe{Name: "s", Subscriber: "other", Rules: &onlyNew}, move: app.Subscribe{Name: "s", Subscriber: "w"}},
		"a seek":             {before: app.Subscribe{Name: "s", Subscriber: "w", Rules: new(inbox.DefaultRules("q"))}},
	} {
		p := direct(t).(place)
		c, ctx := newEnqueuer(t, p.address), t.Context()
		if test.before.Name != "" {
			must(c.Subscribe(ctx, test.before))
		}
		leaveWaiting(t, c, "3", 1200)
		must(c.store.ScheduleIn(ctx, connectTo(t, p).QueryRow, must(c.Prepare(ctx, app.Message{Queue: "q", Payload: []byte("4")})).Scheduled))
		if test.move.Name != "" {
			must(c.Subscribe(ctx, test.move))
		} else {
			must(c.Seek(ctx, app.Seek{Subscription: "s", Subscriber: "w", To: inbox.Place{New: true}}))
		}

		leaveWaiting(t, c, "5", 1)
		var got []string
		must(c.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "w", Whole: func(item inbox.Item) { got = append(got, string(item.Payload)) }}, io.Discard))
		if !slices.Equal(got, []string{"5"}) {
			t.Errorf("after %s, the pull has %d items", name, len(got))
		}
	}
}

// Rules: LIB-18.5
func TestStartNewNumbersMessagesOnlyIfItSetsAPosition(t *testing.T) {
	for name, test := range map[string]struct {
		share             inbox.Share
		queue, subscriber string // of the first call
		wantWaiting       string
	}{
		"the same subscriber":       {share: inbox.All, queue: "q", subscriber: "w", wantWaiting: "3"},
		"another worker":            {share: inbox.One, queue: "q", subscriber: "other", wantWaiting: "3"},
		"another subscriber":        {share: inbox.All, queue: "q", subscriber: "other"},
		"a move from another queue": {share: inbox.One, queue: "other", subscriber: "w"},
	} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			c, rules := newEnqueuer(t, p.address), inbox.DefaultRules(test.queue)
			rules.Share, rules.Start = test.share, inbox.StartNew
			must(c.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: test.subscriber, Rules: &rules}))
			leaveWaiting(t, c, "3", 1)

			rules.Queue = "q"
			must(c.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "w", Rules: &rules}))
			p.hasPayloads(t, "scheduled", test.wantWaiting)
		})
	}
}

// Rules: LIB-18.5, CARE-6.2, CARE-6.6
func TestPurgePlanCountsWaitingMessagesAsUnreadItems(t *testing.T) {
	unread := []app.Unread{{Subscription: "s", Subscriber: "w", Items: 5}}
	for name, test := range map[string]struct {
		before int64
		want   app.PurgePlan
	}{
		"everything":           {want: app.PurgePlan{Purged: app.Purged{Items: 5, Scheduled: 1}, Bytes: 8, Unread: unread}},
		"before a past time":   {before: 1},
		"before a future time": {before: 1 << 32, want: app.PurgePlan{Purged: app.Purged{Items: 5}, Bytes: 8, Unread: unread}},
	} {
		t.Run(name, func(t *testing.T) {
			c, ctx := newEnqueuer(t, direct(t).(place).address), t.Context()
			must(c.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: new(inbox.DefaultRules("q"))}))
			must(c.Publish(ctx, app.Message{Queue: "q", Payload: []byte("0"), Release: inbox.When{In: 10_000}}))
			leaveWaiting(t, c, "33", 3)

			request := app.Purge{Queue: "q", Before: test.before}
			if plan := must(app.InternalOf(c.Inbox).PlanPurge(ctx, request)); !reflect.DeepEqual(plan, test.want) {
				t.Errorf("got the plan %+v, want %+v", plan, test.want)
			}
			if done := must(c.Purge(ctx, request)); done != test.want.Purged {
				t.Errorf("purged %+v, want %+v", done, test.want.Purged)
			}
		})
	}
}

// Rules: LIB-18.5, CARE-6.1
func TestPurgeRemovesEarlierEnqueuesAndKeepsLaterOnes(t *testing.T) {
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	must(c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("0"), Release: inbox.When{In: 10_000}}))
	leaveWaiting(t, c, "3", 1200)

	meanwhile := sync.OnceFunc(func() { leaveWaiting(t, c, "4", 1) })
	done := must(c.Purge(t.Context(), app.Purge{Queue: "q", Progress: func(int64) { meanwhile() }}))
	if want := (app.Purged{Items: 1202, Scheduled: 1}); done != want {
		t.Errorf("got %+v, want %+v", done, want)
	}
	p.hasPayloads(t, "item", "")
	p.hasPayloads(t, "scheduled", "4")
}

// beforeUpdates is a store that offers only regular transactions, and calls a function before each that writes.
type beforeUpdates struct {
	onlyWrapped
	call func()
}

func (s beforeUpdates) Update(ctx context.Context, fn func(storage.Writer) error) error {
	s.call()
	return s.onlyWrapped.Update(ctx, fn)
}

// Rules: LIB-18.5, CARE-6.1, CARE-6.2
func TestPurgeKeepsWhatArrivesWhileItNumbersABacklog(t *testing.T) {
	for name, before := range map[string]int64{"everything": 0, "before a future time": 1 << 32} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			c := newEnqueuer(t, p.address)
			leaveWaiting(t, c, "3", 1200)

			meanwhile := sync.OnceFunc(func() {
				must(c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("4")})) // it numbers a batch too
				must(c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("6")}))
				leaveWaiting(t, c, "5", 1)
				leaveWaiting(t, c, "3", 1)
			})
			purger := newClientOf(t, openPatiently(t, p.address), func(s storage.Store) storage.Store {
				return beforeUpdates{onlyWrapped{s.(*postgres.Store)}, meanwhile}
			})
			if done := must(purger.Purge(t.Context(), app.Purge{Queue: "q", Before: before})); done != (app.Purged{Items: 1202}) {
				t.Errorf("purged %+v", done)
			}
			p.hasPayloads(t, "item", "4 6 5 3")
		})
	}
}

func TestPurgeKeepsWhatArrivesWhileAnotherCallNumbersItsBacklog(t *testing.T) {
	for name, before := range map[string]int64{"everything": 0, "before a future time": 1 << 32} {
		t.Run(name, func(t *testing.T) {
			p := direct(t).(place)
			c := newEnqueuer(t, p.address)
			leaveWaiting(t, c, "3", 1200)

			meanwhile := sync.OnceFunc(func() {
				must(c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("4")}))                // it numbers a batch too
				must(c.Publish(t.Context(), app.Message{Queue: "q", Key: new("k"), Payload: []byte("3")})) // it numbers the rest
				leaveWaiting(t, c, "5", 1)
				leaveWaiting(t, c, "3", 1)
			})
			purger := newClientOf(t, openPatiently(t, p.address), func(s storage.Store) storage.Store {
				return beforeUpdates{onlyWrapped{s.(*postgres.Store)}, meanwhile}
			})
			if done := must(purger.Purge(t.Context(), app.Purge{Queue: "q", Before: before})); done != (app.Purged{Items: 1202}) {
				t.Errorf("purged %+v", done)
			}
			p.hasPayloads(t, "item", "4 3")
			p.hasPayloads(t, "scheduled", "5 3")
			if key := p.server.Query(t, "SELECT COALESCE(max(key), '') FROM "+p.schema+".item"); key != "k" {
				t.Error("the item with a key was taken for one without")
			}
		})
	}
}

// The lock is held, so the hint cannot come from the numbering.
// Rules: LIB-18.1, PG-11.2
func TestEnqueueWakesAWaiterInAnotherProcess(t *testing.T) {
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	worker := newClient(t, p.address).await(t.Context(), t, "other", "group")
	p.whileLocked(t, func() {
		if err := c.Enqueue(t.Context(), app.Message{Queue: "other", Payload: []byte("1")}); err != nil {
			t.Fatal(err)
		}
		expectWakeup(t, worker, storage.Due)
	})
}
