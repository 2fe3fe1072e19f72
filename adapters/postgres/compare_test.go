package postgres_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

type movedClock struct {
	ports.Clock
	now atomic.Int64
}

func (c *movedClock) Now() time.Time { return time.Unix(c.now.Load(), 0) }

// onlyWrapped is a wrapper, so all its transactions take the usual way.
type onlyWrapped struct{ *postgres.Store }

// program runs seeded operations on one inbox, and notes all that they return.
type program struct {
	*app.Inbox
	t         *testing.T
	store     *postgres.Store
	conn      *pgx.Conn // with the schema in its search path
	clock     *movedClock
	random    *rand.Rand
	filter    string
	warnings  bytes.Buffer
	elsewhere *app.Inbox // a publisher with other limits; may be nil
}

func connectTo(t *testing.T, p place) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), strings.Replace(p.server.Address(p.schema), "&schema=", "&search_path=", 1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

func newProgram(t *testing.T, at place, seed uint64, limit int64, wrapped bool) *program {
	p := &program{t: t, store: at.Open(t).(*postgres.Store), conn: connectTo(t, at), random: rand.New(rand.NewPCG(seed, 0))}
	t.Cleanup(func() { _ = p.store.Close() })
	p.clock = &movedClock{Clock: p.store.Clock()}
	p.clock.now.Store(100_000)
	withoutTime := func(_ []string, a slog.Attr) slog.Attr { return map[bool]slog.Attr{true: a}[a.Key != slog.TimeKey] }
	o := app.Options{
		Store: p.store, Clock: p.clock, Expressions: jq.New(), Payloads: payload.New(),
		Log: slog.New(slog.NewTextHandler(&p.warnings, &slog.HandlerOptions{ReplaceAttr: withoutTime})),
	}
	if limit != inbox.DefaultRetention().MaxItems {
		o.Retention = func(string) inbox.Retention { return inbox.Retention{MaxItems: limit} }
	}
	if wrapped {
		o.Store = onlyWrapped{p.store}
	}
	if seed%2 == 1 {
		p.filter = ".payload + 1 | . % 3 > 0"
	}
	var err error
	if p.Inbox, err = app.New(o); err != nil {
		t.Fatal(err)
	}
	if seed%4 == 3 {
		o.Owner, o.Retention = func() string { return "elsewhere" }, func(string) inbox.Retention { return inbox.Retention{MaxItems: limit + 3} }
		if p.elsewhere, err = app.New(o); err != nil {
			t.Fatal(err)
		}
	}
	if err := p.store.Update(t.Context(), func(storage.Writer) error { return nil }); err != nil { // it creates the tables
		t.Fatal(err)
	}
	return p
}

func (p *program) query(sql string, args ...any) (value string) {
	p.t.Helper()
	if err := p.conn.QueryRow(p.t.Context(), "SELECT COALESCE(("+sql+")::text, '')", args...).Scan(&value); err != nil {
		p.t.Fatal(err)
	}
	return value
}

// fill brings the queue to its limit, with a dead letter, a waiting retry and a running job among its
// oldest items.
func (p *program) fill(items int) {
	ctx := p.t.Context()
	draft, _ := p.Prepare(ctx, app.Message{Queue: "q", Payload: []byte("0")})
	rules := leasing("q", 3)
	rules.Start = inbox.StartNew
	err := errors.Join(
		onlyError(p.PublishAll(ctx, "q", slices.Repeat([]app.Draft{draft}, items))),
		onlyError(p.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules})),
		onlyError(p.conn.Exec(ctx, `INSERT INTO lease VALUES
('s', 30, 'other', 99990, 99990, 3, true), ('s', 230, '', 99990, 900000, 1, false), ('s', 500, 'other', 99990, 100020, 1, false)`)))
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *program) message() app.Message {
	m := app.Message{Queue: "q", Payload: fmt.Append(nil, p.random.IntN(100))}
	switch p.random.IntN(30) {
	case 0, 1, 2:
		m.Key = new(fmt.Sprint(`k'\`, p.random.IntN(3)))
	case 3, 4, 5:
		m.Dedupe = fmt.Sprint(p.random.IntN(20))
	case 6:
		m.Expires.In = 2
	case 7:
		m.Payload = []byte(`"the filter fails"`)
	case 8:
		m.Queue = "other"
	}
	if p.random.IntN(12) == 0 && m.Expires.In == 0 {
		m.Release.In = 1 + p.random.Int64N(3)
	}
	return m
}

// step runs one operation, and describes its results.
func (p *program) step(burst int) string {
	ctx, out := p.t.Context(), new(strings.Builder)
	switch n := p.random.IntN(20); {
	case n < 7:
		for range 1 + p.random.IntN(burst) {
			done, err := p.Publish(ctx, p.message())
			fmt.Fprintln(out, "publish", done, err)
		}
	case n < 8:
		var drafts []app.Draft
		for range 1 + p.random.IntN(12) {
			m := p.message()
			m.Queue = "q"
			draft, _ := p.Prepare(ctx, m)
			drafts = append(drafts, draft)
		}
		done, err := p.PublishAll(ctx, "q", drafts)
		fmt.Fprintln(out, "batch", done, err)
	case n < 11:
		fmt.Fprintln(out, "clock", p.clock.now.Add([]int64{1, 2, 3, 61, 100_000}[p.random.IntN(5)]))
	case n < 12: // its leases end, and the last one must be parked
		_, err := p.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "other"})
		fmt.Fprintln(out, "pull", err, onlyError(p.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "other", Limit: 2}, out)))
	case n < 13:
		rules := inbox.DefaultRules("q")
		rules.Start = inbox.StartNew
		_, err := p.Subscribe(ctx, app.Subscribe{Name: "all", Subscriber: "reader", Rules: &rules})
		fmt.Fprintln(out, "read", err, onlyError(p.Pull(ctx, app.Pull{Subscription: "all", Subscriber: "reader"}, out)))
	case n < 15:
		name := [][2]string{{"all", "reader"}, {"all", "reader"}, {"s", "worker"}, {"s", "other"}}[p.random.IntN(4)]
		fmt.Fprintln(out, "unsubscribe", p.Unsubscribe(ctx, name[0], name[1]))
	case n < 17 && p.elsewhere != nil: // as PublishTx does
		private.InboxOf(p.elsewhere).LeaveLimits(ctx, "q")
		fmt.Fprintln(out, "transaction", onlyError(p.conn.Exec(ctx, `INSERT INTO scheduled
SELECT $1::bigint + n, 'q', 1, 0, false, 0, '', 'k''\' || n, '7' FROM generate_series(1, 5) AS n`, 1<<52+p.random.Int64N(1<<40))))
	default:
		fmt.Fprintln(out, "consume", p.consume([]int{1, 4}[p.random.IntN(2)]))
	}
	return out.String()
}

// consume runs workers until they have nothing to do. It returns the deliveries, in their order if that is
// determined: there is one worker, and the usual way has all of the items in its lookahead at once.
func (p *program) consume(workers int) (deliveries []string) {
	ctx, cancel := context.WithCancel(p.t.Context())
	defer cancel()
	var mu sync.Mutex
	handle := func(_ context.Context, d app.Delivery) error {
		mu.Lock()
		defer mu.Unlock()
		deliveries = append(deliveries, fmt.Sprint(d.ID, d.Attempt, d.Key, string(d.Payload), d.CreatedAt.Unix(), d.ExpiresAt.Unix()))
		switch (d.ID*7 + p.clock.now.Load()) % 12 {
		case 0, 1, 2:
			return errors.New("it fails")
		case 3:
			return app.RetryAfter(2 * time.Second)
		case 4:
			return app.Park(nil)
		}
		return nil
	}
	consumer := app.Consumer{
		Subscription: "s", Queue: "q", Filter: p.filter, MaxAttempts: 2, Workers: workers,
		Backoff: func(int) time.Duration { return time.Second }, Log: slog.New(slog.DiscardHandler),
	}
	rules := leasing("q", 2)
	rules.Filter, rules.Lease = p.filter, 60
	if _, err := p.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules}); err != nil {
		p.t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- p.Consume(ctx, consumer, handle) }()
	eventually(p.t, "the workers have nothing to do", func() bool {
		return p.query(`SELECT dropped + errors + parked = 0 AND scan >= COALESCE((SELECT newest FROM queue WHERE name = 'q'), 0)
  AND NOT EXISTS (SELECT FROM scheduled WHERE queue = 'q' AND at <= $1)
  AND NOT EXISTS (SELECT FROM lease WHERE NOT parked AND (owner = 'worker' OR until <= $1)) FROM subscription WHERE name = 's'`, p.clock.now.Load()) == "true"
	})
	cancel()
	if err := <-ended; err != nil {
		p.t.Fatal(err)
	}
	if workers > 1 || len(deliveries) > 32 {
		slices.Sort(deliveries)
	}
	return deliveries
}

// dump leaves out what depends on the number of transactions.
func (p *program) dump() (rows []string) {
	for _, table := range []string{
		"item WHERE id > 9999 OR payload <> '0'", "(SELECT count(*), sum(id) FROM item) AS i", "queue", "subscription", "lease", "scheduled", "dedupe", "shown",
		"delivery", `ack WHERE subscription <> E'\ttimeline'`, "(SELECT item, scheduled FROM counter) AS c",
		"(SELECT subscription, subscriber, position, next_at, dropped, errors, parked, judged_through FROM binding) AS b",
	} {
		text := p.query("SELECT string_agg(r::text, E'\\n' ORDER BY r::text) FROM (SELECT * FROM " + table + ") AS r")
		for row := range strings.SplitSeq(text, "\n") {
			rows = append(rows, table+": "+row)
		}
	}
	return append(rows, p.warnings.String())
}

func without(rows, others []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return slices.Contains(others, row) })
}

// Rules: PG-6.6, PG-6.10, PG-9.1
func TestOptimisticTransactionsStoreWhatUsualOnesDo(t *testing.T) {
	short.Skip(t)
	for seed, limit := range []int64{8, 8, 8, 8, 30, 0, 10_000, 10_000, 10_020} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			at := direct
			if seed%3 == 2 {
				at = pooled
			}
			optimistic := newProgram(t, at(t).(place), uint64(seed), limit, false)
			usual := newProgram(t, direct(t).(place), uint64(seed), limit, true)
			burst := 12
			if limit >= 10_000 {
				burst = 80
				optimistic.fill(int(limit))
				usual.fill(int(limit))
			}
			for step := range 50 {
				got, want := optimistic.step(burst), usual.step(burst)
				if got != want {
					t.Fatalf("step %d, optimistic:\n%s\nusual:\n%s", step, got, want)
				}
				if rows, wanted := optimistic.dump(), usual.dump(); !slices.Equal(rows, wanted) {
					t.Fatalf("after step %d:\n%s\nonly optimistic: %q\nonly usual: %q", step, got, without(rows, wanted), without(wanted, rows))
				}
			}
			if got, other := optimistic.store.Trips(), usual.store.Trips(); got >= other {
				t.Errorf("%d round trips, and %d in the usual way", got, other)
			}
		})
	}
}
