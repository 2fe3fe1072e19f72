package postgres_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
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
	"github.com/tundish-go/tundish/internal/test/short"
)

// service publishes jobs, and has four workers. A job's payload says what its handler does.
type service struct {
	*app.Inbox
	t     *testing.T
	store *postgres.Store
	conn  *pgx.Conn
	seen  chan app.Delivery
	stop  func() // ends the workers
}

func newService(t *testing.T, p place, address string, limits inbox.Retention, filter string) *service {
	store, err := postgres.Open(address)
	if err != nil {
		t.Fatal(err)
	}
	s := &service{t: t, store: store, conn: connectTo(t, p), seen: make(chan app.Delivery, 20_000)}
	o := app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)}
	if limits != (inbox.Retention{}) {
		o.Retention = func(string) inbox.Retention { return limits }
	}
	if s.Inbox, err = app.New(o); err != nil {
		t.Fatal(err)
	}
	s.publish(app.Message{})
	s.start(filter)
	t.Cleanup(func() { s.stop(); _ = store.Close() })
	s.awaitAcks()
	return s
}

func (s *service) start(filter string) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	consumer := app.Consumer{Subscription: "s", Queue: "q", Filter: filter, Workers: 4, Lease: 6 * time.Second, Backoff: func(int) time.Duration { return 0 }}
	go func() { ended <- s.Consume(ctx, consumer, s.handle) }()
	s.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Error(err)
		}
	}
}

func (s *service) handle(_ context.Context, d app.Delivery) error {
	s.seen <- d
	switch string(d.Payload) {
	case `"slow"`:
		time.Sleep(2 * time.Second) // past a renewal
	case `"fails"`:
		if d.Attempt == 1 {
			return errors.New("once")
		}
	case `"dies"`:
		return app.Park(errors.New("for good"))
	}
	return nil
}

func (s *service) publish(m app.Message) {
	if m.Queue = cmp.Or(m.Queue, "q"); m.Payload == nil {
		m.Payload = []byte("1")
	}
	if _, err := s.Publish(s.t.Context(), m); err != nil {
		s.t.Error(err)
	}
}

func (s *service) publishBatch(n int) []app.Published {
	draft, _ := s.Prepare(s.t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	done, err := s.PublishAll(s.t.Context(), "q", slices.Repeat([]app.Draft{draft}, n))
	if err != nil {
		s.t.Fatal(err)
	}
	return done
}

func (s *service) publishInTransaction() {
	ctx := s.t.Context()
	draft, _ := s.Prepare(ctx, app.Message{Queue: "q", Key: new("k"), Payload: []byte("1")})
	if err := pgx.BeginFunc(ctx, s.conn, func(tx pgx.Tx) error { return onlyError(s.store.ScheduleIn(ctx, tx.QueryRow, draft.Scheduled)) }); err != nil {
		s.t.Fatal(err)
	}
}

func (s *service) count(query string) (n int64) {
	if err := s.conn.QueryRow(s.t.Context(), query).Scan(&n); err != nil {
		s.t.Fatal(err)
	}
	return n
}

func (s *service) awaitAcks() {
	eventually(s.t, "all jobs are acked", func() (done bool) {
		err := s.conn.QueryRow(s.t.Context(), `SELECT scan >= (SELECT newest FROM queue WHERE name = 'q') AND NOT EXISTS (SELECT FROM lease WHERE NOT parked)
  AND NOT EXISTS (SELECT FROM scheduled) FROM subscription`).Scan(&done)
		return err == nil && done
	})
}

func repeat(n int, do func(*service)) func(*service) {
	return func(s *service) {
		for range n {
			do(s)
		}
	}
}

// Each path includes the turns that lease and ack its jobs.
// Rules: PG-6.6, PG-6.10, PG-9.1
func TestHotPathsHoldNoLockAcrossARoundTrip(t *testing.T) {
	short.Skip(t)
	publish := func(s *service) { s.publish(app.Message{}) }
	withPayload := func(text string) func(*service) {
		return func(s *service) { s.publish(app.Message{Payload: []byte(text)}) }
	}
	// among publishes a job, and then so many plain ones that it reaches the end of a full queue.
	among := func(text string, others int) func(*service) {
		return func(s *service) {
			for _, step := range []func(*service){withPayload(text), func(s *service) { s.publishBatch(others) }, repeat(3, publish)} {
				step(s)
				s.awaitAcks()
			}
		}
	}
	large := `"` + strings.Repeat("x", 256<<10) + `"`
	for name, c := range map[string]struct {
		limits  inbox.Retention
		filter  string
		prefill int
		run     func(*service)
	}{
		"a publish":              {run: repeat(20, publish)},
		"a key and a dedupe id":  {run: repeat(5, func(s *service) { s.publish(app.Message{Key: new("k"), Dedupe: time.Now().String()}) })},
		"a batch":                {run: func(s *service) { s.publishBatch(50) }},
		"a filter":               {filter: ".payload != 2", run: func(s *service) { repeat(9, publish)(s); withPayload("2")(s) }},
		"retries":                {run: repeat(5, withPayload(`"fails"`))},
		"retries and a filter":   {filter: ".payload != 2", run: repeat(5, withPayload(`"fails"`))},
		"a renewal":              {run: withPayload(`"slow"`)},
		"a transaction":          {run: repeat(5, (*service).publishInTransaction)},
		"a filtered transaction": {filter: ".payload != 2", run: repeat(5, (*service).publishInTransaction)},
		"a low limit":            {limits: inbox.Retention{MaxItems: 5}, run: repeat(30, publish)},
		"a limit that is kept":   {limits: inbox.Retention{MaxItems: 50_000}, run: repeat(5, publish)},
		"the default limit":      {filter: ".id > 10000", prefill: 9_999, run: repeat(220, publish)},
		"several queues": {run: func(s *service) {
			var next atomic.Int64
			together(6, func() {
				repeat(5, func(s *service) { s.publish(app.Message{Queue: []string{"q", "r", "s"}[next.Add(1)%3]}) })(s)
			})
		}},
		"a delay": {limits: inbox.Retention{MaxItems: 50_000}, run: repeat(3, func(s *service) {
			s.publish(app.Message{Key: new("k"), Dedupe: time.Now().String(), Release: inbox.When{In: 1}})
		})},
		"a duplicate":              {run: repeat(5, func(s *service) { s.publish(app.Message{Dedupe: "same"}) })},
		"large payloads":           {run: repeat(5, withPayload(large))},
		"large and a filter":       {filter: ".payload != 2", run: repeat(5, withPayload(large))},
		"a dead letter is removed": {limits: inbox.Retention{MaxItems: 5}, run: among(`"dies"`, 5)},
		"an age limit is reached": {limits: inbox.Retention{MaxAge: 2}, run: func(s *service) {
			among(`"dies"`, 5)(s)
			for s.count("SELECT count(*) FROM lease") > 0 {
				time.Sleep(100 * time.Millisecond) // the dead letter ages by the server's clock
				publish(s)
			}
		}},
		"an item expires": {run: func(s *service) {
			for s.publish(app.Message{Expires: inbox.When{In: 2}}); s.count("SELECT count(expires) FROM item") > 0; publish(s) {
				time.Sleep(100 * time.Millisecond) // it expires by the server's clock
			}
		}},
		"a dead letter is spared": {limits: inbox.Retention{MaxItems: 10_001, MaxAge: 3600}, filter: ".id > 10000", prefill: 9_999, run: func(s *service) {
			const lowestUnclaimed = "(SELECT min(id) FROM item WHERE id NOT IN (SELECT item FROM lease))"
			id := s.count("INSERT INTO lease SELECT 's', " + lowestUnclaimed + " + 3, 'w', 1, extract(epoch FROM now()), 1, true RETURNING item")
			repeat(20, publish)(s)
			if s.count(fmt.Sprintf("SELECT count(*) FROM item WHERE id BETWEEN %d AND %d", id-1, id+1)) != 1 {
				s.t.Error("the items around the dead letter are still there, or it is gone")
			}
		}},
		"publishes that share it": {run: func(s *service) { together(8, func() { repeat(10, publish)(s) }) }},
	} {
		for _, p := range []place{direct(t).(place), pooled(t).(place)} {
			t.Run(fmt.Sprint(name, map[bool]string{true: " through pgbouncer"}[p.pooled]), func(t *testing.T) {
				spy := newLockSpy(t, p)
				s := newService(t, p, spy.address, c.limits, c.filter)
				if c.prefill > 0 {
					s.publishBatch(c.prefill)
					s.awaitAcks()
				}
				if spy.lockedTrips.Load() == 0 {
					t.Fatal("the spy has missed the usual transactions at the start")
				}
				// A process that is stalled for a second rightly takes the usual way, so it gets three tries.
				var counts []int64
				for len(counts) < 3 && !slices.Contains(counts, 0) {
					spy.lockedTrips.Store(0)
					c.run(s)
					s.awaitAcks()
					counts = append(counts, spy.lockedTrips.Load())
				}
				if !slices.Contains(counts, 0) {
					t.Errorf("round trips under the lock: %v", counts)
				}
			})
		}
	}
}

func together(n int, do func()) {
	var all sync.WaitGroup
	for range n {
		all.Go(do)
	}
	all.Wait()
}
