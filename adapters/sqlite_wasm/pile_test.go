package sqlitewasm

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	sqlite3 "github.com/ncruces/go-sqlite3"
	sqlitedriver "github.com/ncruces/go-sqlite3/driver"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// stepCounter records how many steps SQLite's virtual machine needs for each statement. Only this
// build's driver can report that, but both builds run the same statements.
type stepCounter struct {
	mu   sync.Mutex
	most map[string]int // the steps of the longest run, by SQL text
}

func (c *stepCounter) trace(_ sqlite3.TraceEvent, statement, _ any) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if stmt, ok := statement.(*sqlite3.Stmt); ok {
		c.most[stmt.SQL()] = max(c.most[stmt.SQL()], stmt.Status(sqlite3.STMTSTATUS_VM_STEP, true))
	}
	return nil
}

// take returns the steps that were recorded since its last call.
func (c *stepCounter) take() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	most := c.most
	c.most = map[string]int{}
	return most
}

// tracedConnector opens connections that report to a stepCounter.
type tracedConnector struct {
	driver.Connector
	steps *stepCounter
}

func (c tracedConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return conn, conn.(sqlitedriver.Conn).Raw().Trace(sqlite3.TRACE_PROFILE, c.steps.trace)
}

// storePile stores size items with the given lease. A hundred running jobs come before them.
func storePile(tx storage.Writer, lease inbox.Lease, size int, now int64) error {
	const running = 100
	ids, err := tx.InsertAll(slices.Repeat([]inbox.Item{{Queue: "q", Payload: []byte("1"), CreatedAt: now}}, running+size))
	if err != nil {
		return err
	}
	for i, id := range ids {
		stored := lease
		if i < running {
			stored = inbox.Lease{Owner: "worker", Granted: now, Until: now + 3600, Attempts: 1}
		}
		stored.Subscription, stored.Item = "s", id
		if err := tx.PutLease(stored); err != nil {
			return err
		}
	}
	sub, _, err := tx.Subscription("s")
	sub.Scan = ids[len(ids)-1]
	return errors.Join(err, tx.PutProgress(sub))
}

// stepsBesidePile publishes two jobs behind a pile. A hook finds that its subscriber has no room, a
// pull takes one job, and a worker takes another. It returns the steps of their statements.
func stepsBesidePile(t *testing.T, lease inbox.Lease, size int, now int64) map[string]int {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	steps := &stepCounter{most: map[string]int{}}
	traced := sqlstore.Driver{Classify: classify, Connector: func(path string) (driver.Connector, error) {
		connector, err := newConnector(path)
		return tracedConnector{connector, steps}, err
	}}
	store, err := sqlstore.Open(ctx, traced, filepath.Join(t.TempDir(), "inbox.db"), sqlstore.Options{})
	must(store, err)
	defer store.Close()
	in, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Retention: func(string) inbox.Retention {
		return inbox.Retention{MaxItems: 1000}
	}})
	must(in, err)

	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, 10
	must(in.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules}))
	must(nil, store.Update(ctx, func(tx storage.Writer) error { return storePile(tx, lease, size, now) }))
	steps.take()

	var pulled int64
	job := app.Message{Queue: "q", Payload: []byte("1")}
	must(in.Publish(ctx, job))
	must(in.Publish(ctx, job))
	must(in.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "worker", Control: app.PullControl{CountsLeases: true}}, io.Discard))
	must(in.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "worker", Limit: 1, Whole: func(item inbox.Item) { pulled = item.ID }}, io.Discard))
	must(in.Ack(ctx, app.Ack{Item: pulled, Subscriber: "worker"}))
	must(nil, in.Consume(ctx, app.Consumer{Subscription: "s"}, func(context.Context, app.Delivery) error { stop(); return nil }))
	return steps.take()
}

// Rules: STO-13.1, JOB-1.7
func TestNoStatementOfAJobGrowsWithAPileOfLeases(t *testing.T) {
	const small, large = 1500, 3000
	now := time.Now().Unix()
	for name, lease := range map[string]inbox.Lease{
		"dead letters":   {Owner: "worker", Granted: now - 601, Until: now - 600, Attempts: 10, Parked: true},
		"postponed jobs": {Granted: now - 600, Until: now + 86400, Attempts: 1},
		"ended leases":   {Granted: now - 600, Until: now - 600, Attempts: 1},
	} {
		t.Run(name, func(t *testing.T) {
			before, after := stepsBesidePile(t, lease, small, now), stepsBesidePile(t, lease, large, now)
			if len(after) < 20 {
				t.Errorf("only %d statements were traced", len(after))
			}
			for statement, steps := range after {
				if steps-before[statement] >= large-small { // reading a row takes at least one step
					t.Errorf("%d steps beside %d leases, but %d beside %d:\n%s", before[statement], small, steps, large, statement)
				}
			}
		})
	}
}
