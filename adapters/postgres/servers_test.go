package postgres_test

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/pgpair"
	"github.com/tundish-go/tundish/ports/storage"
)

// eventually waits until a condition holds that nothing signals.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); <-time.After(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting until %s", what)
		}
	}
}

// configure changes a setting of a running server.
func configure(t *testing.T, server *pgtest.Server, name, value string) {
	t.Helper()
	server.Query(t, fmt.Sprintf("ALTER SYSTEM SET %s = '%s'", name, value))
	server.Query(t, "SELECT pg_reload_conf()")
	eventually(t, name+" is set", func() bool { return server.Query(t, "SHOW "+name) == value })
}

// startPair starts a server and a streaming standby of it. If pooled, each has a pgbouncer.
func startPair(t *testing.T, pooled bool) (primary, standby *pgtest.Server) {
	return pgpair.Start(t, pgtest.Settings{Pooled: pooled, Config: []string{"max_connections=50"}})
}

func catchUp(t *testing.T, primary, standby *pgtest.Server) {
	t.Helper()
	written := primary.Query(t, "SELECT pg_current_wal_flush_lsn()::text")
	eventually(t, "the standby has caught up", func() bool {
		return standby.Query(t, "SELECT pg_last_wal_replay_lsn() >= $1::text::pg_lsn", written) == "true"
	})
}

func socketFolder(t *testing.T, server *pgtest.Server) string {
	address, err := url.Parse(server.Address("s"))
	if err != nil {
		t.Fatal(err)
	}
	return address.Query().Get("host")
}

func addressOfBoth(t *testing.T, first, second *pgtest.Server) string {
	return fmt.Sprintf("postgres://%s@/postgres?host=%s,%s&schema=s", pgtest.User, socketFolder(t, first), socketFolder(t, second))
}

// client is what one process has opened. It is closed at the end of the test.
type client struct {
	*app.Inbox
	store   *postgres.Store
	prompts *outbox.Service
}

func newClient(t *testing.T, address string) client {
	t.Helper()
	return newClientOf(t, openPatiently(t, address), func(s storage.Store) storage.Store { return s })
}

// newClientOf is newClient with an inbox that uses a wrapper of the store.
func newClientOf(t *testing.T, store *postgres.Store, wrap func(storage.Store) storage.Store) client {
	t.Helper()
	t.Cleanup(func() { _ = store.Close() })
	in, err := app.New(app.Options{
		Store: wrap(store), Expressions: jq.New(), Payloads: payload.New(), Retention: func(string) inbox.Retention { return inbox.Retention{} },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(app.InternalOf(in).FinishEnqueues)
	const pause = 20 * time.Millisecond
	prompts, err := outbox.New(outbox.Options{
		Store: store, Config: outbox.Config{Tick: pause, LeaseTTL: 2 * time.Second, RetryBackoff: pause, VerifyDelay: pause},
	})
	if err != nil {
		t.Fatal(err)
	}
	return client{in, store, prompts}
}

func (c client) publish(t *testing.T) int64 {
	t.Helper()
	done, err := c.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1")})
	if err != nil {
		t.Fatal(err)
	}
	return done.ID
}
