//go:build unix

package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// cost is what a worker has asked of its store.
type cost struct{ transactions, queries, rows, roundTrips int64 }

// countingStore counts the work that grows with the number of lanes.
type countingStore struct {
	storage.Outbox
	transactions, queries, rows atomic.Int64
}

func (s *countingStore) UpdateLane(ctx context.Context, lane rules.Lane, fn func(storage.LaneWriter) error) error {
	s.transactions.Add(1)
	return s.Outbox.UpdateLane(ctx, lane, fn)
}

func (s *countingStore) ViewOutbox(ctx context.Context, fn func(storage.OutboxReader) error) error {
	s.transactions.Add(1)
	return s.Outbox.ViewOutbox(ctx, func(r storage.OutboxReader) error { return fn(countingReader{r, s}) })
}

type countingReader struct {
	storage.OutboxReader
	store *countingStore
}

func (r countingReader) Entries(query storage.EntryQuery) ([]outbox.Entry, error) {
	entries, err := r.OutboxReader.Entries(query)
	r.store.queries.Add(1)
	r.store.rows.Add(int64(len(entries)))
	return entries, err
}

func (r countingReader) DueLanesOf(wanted func(string) bool, now, beyond time.Time, yield func(storage.DueLane) bool) error {
	r.store.queries.Add(1)
	return r.OutboxReader.DueLanesOf(wanted, now, beyond, func(lane storage.DueLane) bool {
		r.store.rows.Add(1)
		return yield(lane)
	})
}

// idleCost returns the cost of a tick in which the route has nothing to send.
func idleCost(t *testing.T, store storage.Outbox, clock *steppedClock, route outbox.Route) cost {
	tick := func(store storage.Outbox) {
		worker := must(outbox.New(outbox.Options{Store: store, Clock: clock, Routes: []outbox.Route{route}}))
		if round := must(worker.RunOnce(t.Context(), nil)); round != (outbox.Round{}) {
			t.Fatalf("the worker was not idle in %s: %+v", route.Workspace, round)
		}
	}

	counting := &countingStore{Outbox: store}
	tick(counting)
	sum := cost{transactions: counting.transactions.Load(), queries: counting.queries.Load(), rows: counting.rows.Load()}

	if server, ok := store.(*postgres.Store); ok { // only an unwrapped store takes its shortcuts
		tick(server) // prepares the statements
		before := server.Trips()
		tick(server)
		sum.roundTrips = server.Trips() - before
	}
	return sum
}

// Rules: OUT-2.3
func TestAHeldBackSessionCostsNoMoreThanAStrictOne(t *testing.T) {
	onEachStore(t, func(t *testing.T, connect func() storage.Outbox) {
		store, clock := connect(), &steppedClock{}
		client := must(outbox.New(outbox.Options{Store: store, Clock: clock}))
		rejected, unavailable := outbox.Pointless(errors.New("no")), outbox.Transient(errors.New("down"))
		costWith := func(workspace string, order outbox.Order, results ...error) cost {
			const sessions = 70 // more than the first page of a scan
			for n := range sessions {
				session := fmt.Sprint(n)
				for _, result := range results {
					must(client.Accept(t.Context(), workspace, session, "", "", "tried", nil))
					client.DeliverOnce(t.Context(), workspace, session, answer(result))
				}
				must(client.Accept(t.Context(), workspace, session, "", "", "waits", nil))
			}
			defer func() { must(client.CleanupWorkspace(t.Context(), workspace)) }()
			return idleCost(t, store, clock, outbox.Route{Workspace: workspace, Order: order, Deliverer: answer(nil)})
		}

		strict := costWith("strict", outbox.OrderStrict, rejected)
		for name, held := range map[string]cost{
			"by its first prompt":      costWith("first", outbox.OrderDue, unavailable),
			"behind a rejected prompt": costWith("second", outbox.OrderDue, rejected, unavailable),
		} {
			readsMore := held.queries > strict.queries || held.rows > strict.rows
			if readsMore || held.transactions > strict.transactions || held.roundTrips > strict.roundTrips {
				t.Errorf("held back %s, a tick costs %+v, but only %+v in strict order", name, held, strict)
			}
		}
	})
}

// Rules: OUT-2.3
func TestAScanReadsFewRowsOfHeldBackSessions(t *testing.T) {
	server, schema := pgtest.Shared(t), newSchema()
	store, clock := open(t, server.Address(schema)), &steppedClock{}
	client := must(outbox.New(outbox.Options{Store: store, Clock: clock}))
	must(client.Accept(t.Context(), "w", "s", "", "", "tried", nil))
	client.DeliverOnce(t.Context(), "w", "s", answer(outbox.Transient(errors.New("down"))))
	must(client.Accept(t.Context(), "w", "s", "", "", "waits", nil))

	// The statistics are from a time when one session had all prompts.
	const copies = 500
	table := schema + ".outbox_entry"
	for _, session := range []string{"session", "session || n"} {
		server.Query(t, fmt.Sprintf("INSERT INTO %s (id, session, %s) SELECT gen_random_uuid(), %s, %[2]s FROM %[1]s, generate_series(1, %[4]d) AS n WHERE seq <= 2 ORDER BY seq",
			table, copiedColumns, session, copies))
		if session == "session" {
			server.Query(t, "ANALYZE "+table)
		}
	}

	must(0, store.Capabilities().Outbox.View(t.Context(), storage.OutboxScope{Scan: &storage.OutboxScan{Now: clock.Now()}}, func(r storage.OutboxReader) error {
		return r.DueLanes(clock.Now(), clock.Now().Add(time.Hour), func(d storage.DueLane) bool {
			t.Errorf("%v is due", d.Lane)
			return false
		})
	}))
	must(0, store.Close())

	// A connection reports its counts when it ends.
	const heldBack = 2 * copies
	var rows int
	(&site{T: t}).until("the scan is counted", func() bool {
		rows = must(strconv.Atoi(server.Query(t, "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relid = $1::text::regclass", table)))
		return rows >= heldBack
	})
	if rows > 10*heldBack {
		t.Errorf("it read %d rows for %d prompts that are held back", rows, heldBack)
	}
}
