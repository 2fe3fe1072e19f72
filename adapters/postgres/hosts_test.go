package postgres_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// A pgbouncer tells only one client that its server has become read-only, and greets new clients with
// the settings of its first connection.
// Rules: PG-15.1, PG-15.2
func TestClientsFollowThePrimary(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	old, standby := startPair(t, true)
	newClient(t, addressOfBoth(t, standby, old)).publish(t)
	poolers := addressOfBoth(t, old, standby) + "&port=6432"
	waiters := []client{newClient(t, addressOfBoth(t, old, standby)), newClient(t, poolers), newClient(t, poolers+"&target_session_attrs=read-write")}
	commits := func(waiter client) int64 {
		n, err := waiter.store.Commits(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	var before int64
	for _, waiter := range waiters {
		before = commits(waiter)
	}

	configure(t, old, "default_transaction_read_only", "on")
	catchUp(t, old, standby)
	if n := count(t, newClient(t, addressOfBoth(t, old, standby)).store); n != 1 {
		t.Errorf("without a primary, a reader finds %d items", n)
	}
	_, err := newClient(t, addressOfBoth(t, old, standby)+"&target_session_attrs=read-write").store.Commits(t.Context())
	if err == nil || !strings.Contains(err.Error(), "is the primary") {
		t.Errorf("without a primary: %v", err)
	}

	standby.Query(t, "SELECT pg_promote()")
	newClient(t, addressOfBoth(t, old, standby)).publish(t)
	newClient(t, poolers).publish(t)
	for i, waiter := range waiters {
		eventually(t, fmt.Sprintf("waiter %d sees the new commits", i), func() bool { return commits(waiter) != before })
	}
}

// Rules: PG-15.1
func TestASilentFirstHostLeavesAHookItsTime(t *testing.T) {
	short.Skip(t)
	silent := listen(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	host, _, _ := strings.Cut(silent[strings.LastIndex(silent, "127.0.0.1"):], "/")
	_, port, _ := net.SplitHostPort(host)
	p := direct(t).(place)
	c := newClient(t, fmt.Sprintf("postgres://%s@/postgres?host=127.0.0.1,%s&port=%s,5432&schema=%s", pgtest.User, socketFolder(t, p.server), port, p.schema))
	ctx, cancel := context.WithTimeout(t.Context(), 4500*time.Millisecond)
	defer cancel()
	if _, err := c.store.Commits(ctx); err != nil {
		t.Error(err)
	}
}

// Rules: PG-9.4
func TestConnectionsStayWhileTheyAreNeeded(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const readers = 12
	p := direct(t).(place)
	c := newClient(t, p.address+"&pool_max_conns=20")
	c.publish(t)
	connections := func() string {
		return p.server.Query(t, "SELECT count(*) FROM pg_stat_activity WHERE application_name = $1", p.schema)
	}
	backends := func() string {
		return p.server.Query(t, "SELECT array_agg(pid ORDER BY pid)::text FROM pg_stat_activity WHERE application_name = $1", p.schema)
	}
	readTogether := func(readers int) {
		var begun, ended sync.WaitGroup
		begun.Add(readers)
		for range readers {
			ended.Go(func() {
				if err := c.store.View(t.Context(), func(storage.Reader) error { begun.Done(); begun.Wait(); return nil }); err != nil {
					t.Error(err)
					begun.Done()
				}
			})
		}
		ended.Wait()
	}
	readTogether(readers)
	first := backends()
	readTogether(readers)
	if second := backends(); second != first {
		t.Errorf("%d readers have used the backends %s, and then %s", readers, first, second)
	}
	eventually(t, "five readers keep two spare connections", func() bool {
		readTogether(5)
		return connections() == "7"
	})
	eventually(t, "four connections are left", func() bool { return connections() == "4" })
}

// A primary's disk often fails before the failover, and a worker ends at any error that is not temporary.
func TestAnErrorOfTheServersDiskIsTemporary(t *testing.T) {
	t.Parallel()
	p := direct(t).(place)
	c := newClient(t, p.address)
	c.publish(t)
	p.server.Query(t, "CREATE FUNCTION "+p.schema+".fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE io_error; END'")
	p.server.Query(t, "CREATE TRIGGER fail BEFORE INSERT ON "+p.schema+".item EXECUTE FUNCTION "+p.schema+".fail()")
	if _, err := c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("2")}); !trouble.Temporary(err) {
		t.Errorf("the error is %v", err)
	}
}
