package db

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// A statement is prepared when a connection has used it so often within planLife (PG-6.5). Then all
// are dropped, since their plans suit the tables as they were.
const (
	usesBeforePrepare = 16
	planLifetime      = 10 * time.Second
)

// statementUsage counts what a connection sends.
type statementUsage struct {
	since    time.Time
	uses     map[string]int
	prepared bool // at least one is
	direct   bool // it is certain that no pooler stands between
}

// prepareFrequent has the server keep the busy statements of a batch, which pgx then sends by name. It runs
// in their transaction, because that has the search path.
func (db *DB) prepareFrequent(ctx context.Context, conn *connection, batch *pgx.Batch) error {
	if db.behindPooler.Load() {
		return nil
	}
	if time.Since(conn.since) > planLifetime {
		if conn.prepared {
			db.trips.Add(1)
			if err := conn.DeallocateAll(ctx); err != nil {
				return err
			}
		}
		conn.statementUsage = statementUsage{since: time.Now(), uses: map[string]int{}, direct: conn.direct}
	}
	for _, q := range batch.QueuedQueries {
		if len(q.Arguments) == 0 {
			continue
		}
		if conn.uses[q.SQL]++; conn.uses[q.SQL] != usesBeforePrepare {
			continue
		}
		if err := db.detectPooler(ctx, conn); err != nil || !conn.direct {
			return err
		}
		db.trips.Add(1)
		if _, err := conn.Prepare(ctx, q.SQL, q.SQL); err != nil {
			return err
		}
		conn.prepared = true
	}
	return nil
}

// detectPooler compares the server's process with the one that was announced at the start. A pooler
// invents that number, because it has to route cancel requests (PG-9).
func (db *DB) detectPooler(ctx context.Context, conn *connection) error {
	if conn.direct {
		return nil
	}
	db.trips.Add(1)
	var backendPID int64
	if err := conn.QueryRow(ctx, "SELECT pg_backend_pid()").Scan(&backendPID); err != nil {
		return err
	}
	if conn.direct = backendPID == int64(conn.PgConn().PID()); !conn.direct {
		db.behindPooler.Store(true)
	}
	return nil
}

// The server lacks a prepared statement, or has it twice. So there is a pooler after all.
const codeMissingStatement, codeDuplicateStatement = "26000", "42P05"
