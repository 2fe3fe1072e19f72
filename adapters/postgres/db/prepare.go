package db

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// A statement is prepared when a connection has used it so often within planLife (PG-6.5). Then all
// are dropped, since their plans suit the tables as they were.
const (
	busyUses = 16
	planLife = 10 * time.Second
)

// statements counts what a connection sends.
type statements struct {
	since    time.Time
	uses     map[string]int
	prepared bool // at least one is
	direct   bool // it is certain that no pooler stands between
}

// prepare has the server keep the busy statements of a batch, which pgx then sends by name. It runs
// in their transaction, because that has the search path.
func (db *DB) prepare(ctx context.Context, l *link, batch *pgx.Batch) error {
	if db.pooled.Load() {
		return nil
	}
	if time.Since(l.since) > planLife {
		if l.prepared {
			db.trips.Add(1)
			if err := l.DeallocateAll(ctx); err != nil {
				return err
			}
		}
		l.statements = statements{since: time.Now(), uses: map[string]int{}, direct: l.direct}
	}
	for _, q := range batch.QueuedQueries {
		if len(q.Arguments) == 0 {
			continue
		}
		if l.uses[q.SQL]++; l.uses[q.SQL] != busyUses {
			continue
		}
		if err := db.findPooler(ctx, l); err != nil || !l.direct {
			return err
		}
		db.trips.Add(1)
		if _, err := l.Prepare(ctx, q.SQL, q.SQL); err != nil {
			return err
		}
		l.prepared = true
	}
	return nil
}

// findPooler compares the server's process with the one that was announced at the start. A pooler
// invents that number, because it has to route cancel requests (PG-9).
func (db *DB) findPooler(ctx context.Context, l *link) error {
	if l.direct {
		return nil
	}
	db.trips.Add(1)
	var process int64
	if err := l.QueryRow(ctx, "SELECT pg_backend_pid()").Scan(&process); err != nil {
		return err
	}
	if l.direct = process == int64(l.PgConn().PID()); !l.direct {
		db.pooled.Store(true)
	}
	return nil
}

// The server lacks a prepared statement, or has it twice. So there is a pooler after all.
const noStatement, sameStatement = "26000", "42P05"
