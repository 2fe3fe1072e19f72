// Package db has the connections to a PostgreSQL server, the transactions and the schema.
// The packages inbox and outbox have the tables and their SQL.
package db

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// DB is one schema of a database. It is safe for concurrent use.
type DB struct {
	oneShotOffer
	location     *location
	migrations   []string
	clock        *ports.ServerClock
	trips        atomic.Int64
	distant      atomic.Bool
	behindPooler atomic.Bool   // a pooler was found, so nothing is prepared
	writerSlots  chan struct{} // has one token for each transaction that writes

	mu     sync.Mutex
	idle   []*connection
	closed bool
}

// Open prepares a schema. It connects to nothing yet. Each migration is a script that makes
// the next version of the tables, the first one from an empty schema.
func Open(text string, migrations []string) (*DB, error) {
	loc, err := parseAddress(text)
	if err != nil {
		return nil, err
	}
	db := &DB{location: loc, migrations: migrations, clock: ports.NewServerClock(), writerSlots: make(chan struct{}, maxWriters)}
	db.oneShotOffer = private.New[oneshot.Func](db.execOneShot)
	return db, nil
}

// Clock returns the clock of the server (PG-5).
func (db *DB) Clock() *ports.ServerClock { return db.clock }

// Trips returns the number of round trips so far. To connect counts as one.
func (db *DB) Trips() int64 { return db.trips.Load() }

// Close ends the connections that are kept. Later calls return [storage.ErrClosed].
func (db *DB) Close() error {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.closed {
		return storage.ErrClosed
	}
	db.closed = true
	for _, conn := range db.idle {
		conn.close()
	}
	db.idle = nil
	return nil
}

// Purpose says what a transaction is for.
type Purpose struct {
	Op     string // for errors, such as "read"
	Writes bool   // otherwise it reads a snapshot
	Shared string // an advisory lock of the schema that others may share, taken first
	Lock   string // one that nobody shares; both are optional
	Facts  string // a query for [Tx.Facts], which runs after the locks
	Keeps  bool   // do not create the schema; if there is none, fn does not run

	// Plain is Facts without functions, for a reader on a new connection nearby. It is optional.
	Plain string
	// Ahead returns questions without arguments that are asked with the opening, after the
	// facts. It is called again if the transaction has to begin again. It is optional.
	Ahead func() []Question
}

// View runs fn on a snapshot. If there is no schema yet, queries find no rows.
func (db *DB) View(ctx context.Context, p Purpose, fn func(*Tx) error) error {
	t, err := db.begin(ctx, p)
	if err != nil {
		return err
	}
	if t == nil {
		return fn(&Tx{ctx: ctx, db: db})
	}
	defer t.release()
	if err := fn(t); err != nil {
		return err
	}
	return t.failure()
}

// maxWriters is how many transactions of a store write at the same time. Each has a
// connection, and a server has about a hundred for all.
const maxWriters = 10

// acquireWriterSlot waits until one more transaction may write, as long as for a lock.
func (db *DB) acquireWriterSlot(ctx context.Context, op string) error {
	timeout := time.NewTimer(lockWait)
	defer timeout.Stop()
	select {
	case db.writerSlots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return db.deadlineError(ctx, op)
	case <-timeout.C:
		return db.describeError(ctx, op, &pgconn.PgError{Code: codeLockTimeout})
	}
}

// Update runs fn exactly once, with the locks of the purpose, and commits if fn returns nil
// (PG-2). It creates the schema if it is missing.
func (db *DB) Update(ctx context.Context, p Purpose, fn func(*Tx) error) error {
	if err := db.acquireWriterSlot(ctx, p.Op); err != nil {
		return err
	}
	defer func() { <-db.writerSlots }()
	t, err := db.begin(ctx, p)
	if err == nil && t == nil && !p.Keeps {
		if err = db.migrate(ctx); err == nil {
			t, err = db.begin(ctx, p)
		}
		if err == nil && t == nil {
			err = &domain.Error{Code: domain.IO, Text: "the inbox at " + db.location.label + " was removed meanwhile, and nothing was stored", Remedy: "try again"}
		}
	}
	if err != nil || t == nil {
		return err
	}
	defer t.release()
	if err := fn(t); err != nil {
		return err
	}
	return t.commit()
}
