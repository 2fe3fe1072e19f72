package postgres_test

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// lockSpy stands before a server. Whenever that waits for its client inside a transaction, the spy asks
// whether the inbox's lock is held meanwhile.
type lockSpy struct {
	address     string
	lockedTrips atomic.Int64
}

func newLockSpy(t *testing.T, p place) *lockSpy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	spy := &lockSpy{address: fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable&schema=%s", pgtest.User, listener.Addr(), p.schema)}
	socket := filepath.Join(socketFolder(t, p.server), map[bool]string{false: ".s.PGSQL.5432", true: ".s.PGSQL.6432"}[p.pooled])
	var mu sync.Mutex
	conn := connectTo(t, p)
	inspect := func() {
		mu.Lock()
		defer mu.Unlock()
		var locks int64
		err := conn.QueryRow(context.Background(), `SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE locktype = 'advisory' AND objid = hashtext($1)::oid AND granted AND state = 'idle in transaction'`, p.schema+"/inbox").Scan(&locks)
		if spy.lockedTrips.Add(locks); err != nil {
			t.Error(err)
		}
	}
	var all sync.WaitGroup
	all.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			all.Go(func() { relay(client, socket, inspect) })
		}
	})
	t.Cleanup(func() { _ = listener.Close(); all.Wait() })
	return spy
}

// relay calls inspect before it passes on the message that the server is ready inside a transaction.
func relay(client net.Conn, socket string, inspect func()) {
	defer client.Close()
	server, err := net.Dial("unix", socket)
	if err != nil {
		return
	}
	go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
	for answers := bufio.NewReader(server); ; {
		head, err := answers.Peek(5)
		if err != nil {
			return
		}
		message := make([]byte, 1+binary.BigEndian.Uint32(head[1:]))
		if _, err := io.ReadFull(answers, message); err != nil {
			return
		}
		if message[0] == 'Z' && message[5] == 'T' {
			inspect()
		}
		_, _ = client.Write(message)
	}
}

// service publishes jobs, and has four workers. A job's payload says what its handler does.
type service struct {
	*app.Inbox
	t     *testing.T
	store *postgres.Store
	conn  *pgx.Conn
	seen  chan app.Delivery
	stop  func() // ends the workers
}

func newService(t *testing.T, p place, address string, limit int64, filter string) *service {
	store, err := postgres.Open(address)
	if err != nil {
		t.Fatal(err)
	}
	s := &service{t: t, store: store, conn: connectTo(t, p), seen: make(chan app.Delivery, 20_000)}
	o := app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)}
	if limit != 0 {
		o.Retention = func(string) inbox.Retention { return inbox.Retention{MaxItems: limit} }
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
	}
	return nil
}

func (s *service) publish(m app.Message) {
	if m.Queue = "q"; m.Payload == nil {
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

func (s *service) awaitAcks() {
	eventually(s.t, "all jobs are acked", func() (done bool) {
		err := s.conn.QueryRow(s.t.Context(), `SELECT scan >= (SELECT newest FROM queue) AND NOT EXISTS (SELECT FROM lease)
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
	for name, c := range map[string]struct {
		limit   int64
		filter  string
		prefill int
		run     func(*service)
	}{
		"a publish":               {run: repeat(20, publish)},
		"a key and a dedupe id":   {run: repeat(5, func(s *service) { s.publish(app.Message{Key: new("k"), Dedupe: time.Now().String()}) })},
		"a batch":                 {run: func(s *service) { s.publishBatch(50) }},
		"a filter":                {filter: ".payload != 2", run: func(s *service) { repeat(9, publish)(s); withPayload("2")(s) }},
		"retries":                 {run: repeat(5, withPayload(`"fails"`))},
		"retries and a filter":    {filter: ".payload != 2", run: repeat(5, withPayload(`"fails"`))},
		"a renewal":               {run: withPayload(`"slow"`)},
		"a transaction":           {run: repeat(5, (*service).publishInTransaction)},
		"a filtered transaction":  {filter: ".payload != 2", run: repeat(5, (*service).publishInTransaction)},
		"a low limit":             {limit: 5, run: repeat(30, publish)},
		"a limit that is kept":    {limit: 50_000, run: repeat(5, publish)},
		"the default limit":       {filter: ".id > 10000", prefill: 9_999, run: repeat(220, publish)},
		"publishes that share it": {run: func(s *service) { together(8, func() { repeat(10, publish)(s) }) }},
	} {
		for _, p := range []place{direct(t).(place), pooled(t).(place)} {
			t.Run(fmt.Sprint(name, map[bool]string{true: " through pgbouncer"}[p.pooled]), func(t *testing.T) {
				spy := newLockSpy(t, p)
				s := newService(t, p, spy.address, c.limit, c.filter)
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
