package postgres_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/porttest"
	"github.com/tundish-go/tundish/ports/storage"
)

func TestMain(m *testing.M) { os.Exit(porttest.Main(func() int { return pgtest.Main(m) }, open)) }

// open returns a store with the limit of PG-4.1, which the processes that tests freeze need.
func open(address string) (storage.Store, error) { return postgres.Open(address) }

// openPatiently returns a store whose transactions outlast a stall of the test.
func openPatiently(t testing.TB, address string) *postgres.Store {
	t.Helper()
	store, err := postgres.Open(address)
	if err != nil {
		t.Fatal(err)
	}
	postgres.LetWritersIdle(store)
	return store
}

// place is a schema of the shared server.
type place struct {
	server  *pgtest.Server
	schema  string
	address string
	pooled  bool
	other   string        // every second store has this address, if it is not empty
	opened  *atomic.Int32 // number of stores
}

func (p place) Open(t testing.TB) storage.Store {
	address := p.address
	if p.opened.Add(1)%2 == 0 && p.other != "" {
		address = p.other
	}
	if strings.HasSuffix(t.Name(), "/many_views_keep_their_snapshots_at_once") {
		address += "&pool_max_conns=18" // it nests 16 views and a write, and one connection is reserved for leases
	}
	return openPatiently(t, address)
}

func (p place) Name() string { return p.address }

// Left lists the connections of the place's stores. Those that pgbouncer keeps are idle.
func (p place) Left(t testing.TB) []string {
	found := p.server.Query(t, `
SELECT COALESCE(string_agg(state || ': ' || query, '; '), '') FROM pg_stat_activity
WHERE application_name = $1 AND (state <> 'idle' OR NOT $2)`, p.schema, p.pooled)
	if found == "" {
		return nil
	}
	return []string{found}
}

func (p place) Exists(t testing.TB) bool {
	return p.server.Query(t, "SELECT count(*) FROM pg_namespace WHERE nspname = $1", p.schema) == "1"
}

func (p place) Break(t testing.TB, subscription string) {
	p.server.Query(t, "UPDATE "+p.schema+".subscription SET rules = 'nonsense' WHERE name = $1", subscription)
}

// direct, pooled and mixed return new places: on the server, behind pgbouncer, and with
// stores of both kinds.
func direct(t testing.TB) porttest.Place { return fresh(t, (*pgtest.Server).Address, nil) }
func pooled(t testing.TB) porttest.Place { return fresh(t, (*pgtest.Server).Pooled, nil) }
func mixed(t testing.TB) porttest.Place {
	return fresh(t, (*pgtest.Server).Pooled, (*pgtest.Server).Address)
}

// fresh makes its caller a long test.
func fresh(t testing.TB, address, other func(*pgtest.Server, string) string) place {
	short.Skip(t)
	return newPlace(t, address, other)
}

func newPlace(t testing.TB, address, other func(*pgtest.Server, string) string) place {
	server, schema := pgtest.Shared(t), fmt.Sprintf("t%x", rand.Uint64())
	named := "&application_name=" + schema
	p := place{server: server, schema: schema, address: address(server, schema) + named, opened: new(atomic.Int32)}
	p.pooled = p.address != server.Address(schema)+named
	if other != nil {
		p.other = other(server, schema) + named
	}
	return p
}

// kinds are the places for the suites. The mixed ones find nearly everything, in half of the
// time.
func kinds() map[string]porttest.Factory {
	if os.Getenv("TUNDISH_SLOW") == "" {
		return map[string]porttest.Factory{"mixed": mixed}
	}
	return map[string]porttest.Factory{"direct": direct, "pgbouncer": pooled, "distant": distant}
}

type oracle struct{ *memory.Database }

func (p oracle) Open(testing.TB) storage.Store { return p.Database.Open() }

func inMemory(testing.TB) porttest.Place { return oracle{memory.New()} }

// Rules: PG-1.1, PG-2.1, PG-7.1, PG-9.1, PG-9.2
func TestStorage(t *testing.T) {
	short.Skip(t)
	for name, factory := range kinds() {
		t.Run(name, func(t *testing.T) { porttest.Run(t, factory, inMemory) })
	}
}

// This is the sample that make test runs.
func TestAJobGoesFromOneClientToAnother(t *testing.T) {
	p := newPlace(t, (*pgtest.Server).Address, nil)
	publisher, worker := newClient(t, p.address), newClient(t, p.server.Pooled(p.schema))
	if _, err := worker.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: new(leasing("q", 5))}); err != nil {
		t.Fatal(err)
	}
	id := publisher.publish(t)

	var out strings.Builder
	pulled, err := worker.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "worker"}, &out)
	if err != nil || pulled.Delivered != 1 || !strings.Contains(out.String(), "[q#1] 1") {
		t.Fatalf("the worker got %q: %v", &out, err)
	}
	if _, err := worker.Ack(t.Context(), app.Ack{Item: id, Subscriber: "worker"}); err != nil {
		t.Fatal(err)
	}

	if leases := p.server.Query(t, "SELECT count(*) FROM "+p.schema+".lease"); leases != "0" {
		t.Errorf("%s leases are left after the ack", leases)
	}
	if found, err := publisher.store.Check(t.Context()); err != nil || len(found) > 0 {
		t.Errorf("Check found %q: %v", found, err)
	}
}

// Rules: PG-7.2
func TestCheckFindsWrongItemCounts(t *testing.T) {
	p := direct(t).(place)
	store := p.Open(t)
	defer store.Close()
	if err := insert(t, store); err != nil {
		t.Fatal(err)
	}
	p.server.Query(t, "UPDATE "+p.schema+".queue SET kept = 7")
	if found, err := store.Check(t.Context()); err != nil || len(found) != 1 || !strings.Contains(found[0], "7 items") {
		t.Errorf("Check found %q: %v", found, err)
	}
}
