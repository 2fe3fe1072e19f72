package postgres_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/ordertest"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/porttest"
	"github.com/tundish-go/tundish/ports/storage"
)

func newStoreAt(at porttest.Factory) ordertest.NewStore {
	return func(t *testing.T) storage.Store { return newClient(t, at(t).(place).address).store }
}

func (c client) setOrder(t *testing.T, isOrdered bool) error {
	rules := leasing("q", 3)
	rules.OrderByKey = isOrdered
	return onlyError(c.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules}))
}

func (c client) mustSetOrder(t *testing.T, isOrdered bool) {
	t.Helper()
	if err := c.setOrder(t, isOrdered); err != nil {
		t.Fatal(err)
	}
}

// publishKeyed publishes jobs whose keys are their numbers modulo keys.
func (c client) publishKeyed(t *testing.T, jobs, keys int) {
	t.Helper()
	var drafts []app.Draft
	for n := range jobs {
		draft, _ := c.Prepare(t.Context(), app.Message{Queue: "q", Key: new(strconv.Itoa(n % keys)), Payload: []byte("1")})
		drafts = append(drafts, draft)
	}
	if _, err := c.PublishAll(t.Context(), "q", drafts); err != nil {
		t.Fatal(err)
	}
}

func (c client) wantPulled(t *testing.T, want int64) {
	t.Helper()
	if pulled, err := c.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "worker"}, new(strings.Builder)); err != nil || pulled.Delivered != want {
		t.Fatalf("a pull got %d jobs, %v; want %d", pulled.Delivered, err, want)
	}
}

// handleJobs runs a consumer until it has handled at least so many jobs.
func (c client) handleJobs(t *testing.T, jobs int64) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	var handled atomic.Int64
	err := c.Consume(ctx, app.Consumer{Subscription: "s", Workers: 8}, func(context.Context, app.Delivery) error {
		if handled.Add(1) == jobs {
			stop()
		}
		return nil
	})
	if err != nil || handled.Load() < jobs {
		t.Fatalf("handled %d of %d jobs: %v", handled.Load(), jobs, err)
	}
}

func TestScenesOfOrderByKey(t *testing.T) {
	short.Skip(t)
	ordertest.Scenes(t, newStoreAt(pooled))
}

func TestRandomProgramsKeepTheOrderOfEachKey(t *testing.T) {
	short.Skip(t)
	for seed, at := range []porttest.Factory{direct, direct, pooled, pooled} {
		t.Run(fmt.Sprint("seed ", seed), ordertest.Seeded{Seed: uint64(seed), Steps: 100, NewStore: newStoreAt(at)}.Run)
	}
}

func TestOrderByKeyOutlastsAFailover(t *testing.T) {
	short.Skip(t)
	primary, standby := startPair(t, false)
	configure(t, primary, "synchronous_standby_names", "*")
	eventually(t, "commits wait", func() bool { return primary.Query(t, "SELECT sync_state FROM pg_stat_replication") == "sync" })
	address := addressOfBoth(t, primary, standby)
	newStore := func(t *testing.T) storage.Store {
		address += "x" // it ends with the name of the schema
		return newClient(t, address).store
	}
	ordertest.Seeded{Seed: 8, Steps: 60, NewStore: newStore, Disrupt: func() {
		primary.Stop()
		standby.Query(t, "SELECT pg_promote()")
	}}.Run(t)
}

// Rules: KEY-4.1, KEY-4.2
func TestOnlyTheOwnerRaisesTheSchemaForOrder(t *testing.T) {
	p := direct(t).(place)
	owner := newClient(t, p.address)
	owner.mustSetOrder(t, false)
	member := newClient(t, p.asMember(t).address)
	err := member.setOrder(t, true)
	if hasLines := p.server.Query(t, "SELECT has_lines::text FROM "+p.schema+".tundish"); domain.CodeOf(err) != domain.Denied || hasLines != "false" {
		t.Fatalf("has_lines is %s after the error %v", hasLines, err)
	}
	owner.mustSetOrder(t, true)
	member.mustSetOrder(t, false)
	member.mustSetOrder(t, true)
	member.publishKeyed(t, 4, 1)
	member.handleJobs(t, 2)
	member.wantPulled(t, 1)
}

// Rules: KEY-4.4
func TestCheckFindsDisabledTriggersAndStuckJobs(t *testing.T) {
	p := direct(t).(place)
	c := newClient(t, p.address)
	wantFinding := func(want string) {
		t.Helper()
		if findings, err := c.Check(t.Context()); err != nil || len(findings) != 1 || !strings.Contains(findings[0], want) {
			t.Fatalf("got %q, %v; want %q", findings, err, want)
		}
	}
	c.mustSetOrder(t, true)
	c.publishKeyed(t, 3, 1)
	c.wantPulled(t, 1)
	p.server.Query(t, "ALTER TABLE "+p.schema+".lease DISABLE TRIGGER leave_line")
	wantFinding("the trigger leave_line is missing or disabled")
	if _, err := c.store.AfterRestore(t.Context(), outbox.Hold{}); domain.CodeOf(err) != domain.Corrupt {
		t.Errorf("a restore without the trigger gives %v", err)
	}
	p.server.Query(t, "DELETE FROM "+p.schema+".lease WHERE item = 1")
	p.server.Query(t, "ALTER TABLE "+p.schema+".lease ENABLE TRIGGER leave_line")
	wantFinding("no job holds those keys: 2, the first with id 2")

	c.mustSetOrder(t, false) // as the finding advises
	c.mustSetOrder(t, true)
	c.wantPulled(t, 1)
}

// Rules: KEY-4.3
func TestDumpsCrossTheRaisedSchemaBothWays(t *testing.T) {
	short.Skip(t)
	p := direct(t).(place)
	c, folder := newClient(t, p.address), t.TempDir()
	programs := p.server.Query(t, "SELECT setting FROM pg_config WHERE name = 'BINDIR'")
	run := func(program, file string, args ...string) {
		t.Helper()
		args = append(args, "-f", filepath.Join(folder, file), "-h", socketFolder(t, p.server), "-U", pgtest.User, "postgres")
		if out, err := exec.CommandContext(t.Context(), filepath.Join(programs, program), args...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", program, err, out)
		}
	}
	restore := func(file string) {
		t.Helper()
		run("psql", file, "-v", "ON_ERROR_STOP=1", "--single-transaction", "-c", "DROP SCHEMA "+p.schema+" CASCADE")
		c = newClient(t, p.address)
		if _, err := c.store.AfterRestore(t.Context(), outbox.Hold{}); err != nil {
			t.Fatal(err)
		}
	}
	c.mustSetOrder(t, false)
	c.publishKeyed(t, 4, 1)
	run("pg_dump", "before", "-n", p.schema)
	c.mustSetOrder(t, true)
	c.handleJobs(t, 1)
	run("pg_dump", "after", "-n", p.schema)

	restore("before")
	c.wantPulled(t, 4)
	restore("after")
	c.handleJobs(t, 1)
	c.wantPulled(t, 1)
}

// The triggers' plans are made once, possibly while the tables are empty.
// Rules: KEY-1.5
func TestOrderedJobsReadFewRowsOfALongBacklog(t *testing.T) {
	short.Skip(t)
	const backlog, jobs, rowsForEachJob = 6000, 200, 5
	for _, keys := range []int{1, 4} {
		p := direct(t).(place)
		t.Run(fmt.Sprint(keys, " keys"), func(t *testing.T) { // its end closes the connections, so that the server counts their reads
			c := newClient(t, p.address)
			c.mustSetOrder(t, true)
			p.server.Query(t, fmt.Sprintf("VACUUM ANALYZE %s.lease, %[1]s.line", p.schema))
			c.publishKeyed(t, 10, 1)
			c.handleJobs(t, 10)
			c.publishKeyed(t, backlog, keys)
			before := c.store.Trips()
			c.handleJobs(t, jobs)
			if trips := c.store.Trips() - before; trips > 3*jobs {
				t.Errorf("%d jobs took %d round trips", jobs, trips)
			}
		})
		eventually(t, "the connections have ended", func() bool { return len(p.Left(t)) == 0 })
		if n := p.rowsRead(t); n > rowsForEachJob*backlog {
			t.Errorf("with %d keys, passing %d jobs and running %d read %d rows", keys, backlog, jobs, n)
		}
	}
}

// Rules: KEY-4.1
func TestKillWhileTheSchemaIsRaisedLosesNothing(t *testing.T) {
	short.Skip(t)
	openStore := func(t *testing.T, address string) storage.Store { return newClient(t, address).store }
	ordertest.KillDuringRaise(t, func() string { return direct(t).(place).address }, openStore)
}

// Rules: PG-16.3
func TestPrepareGrantsTheTableOfLines(t *testing.T) {
	p := direct(t).(place)
	newClient(t, p.address).mustSetOrder(t, true)
	member := newClient(t, p.asMember(t).address)
	p.runScript(t, "REVOKE ALL ON @.line FROM member_@")
	p.prepare(t)
	member.publishKeyed(t, 2, 1)
	member.wantPulled(t, 1)
}
