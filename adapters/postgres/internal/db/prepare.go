package db

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// A statement is prepared once a connection has sent it usesBeforePrepare times within planLifetime
// (PG-6.5). After each planLifetime, the connection drops all prepared statements, because their
// plans may no longer suit the sizes of the tables.
const (
	usesBeforePrepare = 16
	planLifetime      = 10 * time.Second
)

// statementUsage counts the statements that a connection has sent in the current period of
// planLifetime.
type statementUsage struct {
	since    time.Time      // the start of the period
	uses     map[string]int // by SQL text
	prepared bool           // at least one statement is prepared
	direct   bool           // the connection is known to bypass any pooler
}

// prepareFrequent counts the statements of batch and prepares those that have become frequent. pgx
// then sends them by name. Unless they name the schema, it must run inside their transaction, which sets
// the search path.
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
		conn.uses[q.SQL]++
		if conn.uses[q.SQL] != usesBeforePrepare {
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

// detectPooler finds out whether conn goes through a connection pooler, and sets either
// db.behindPooler or conn.direct. It compares the backend's process id with the id that was
// announced during the handshake. A pooler announces an id of its own, because it has to route
// cancel requests (PG-9).
func (db *DB) detectPooler(ctx context.Context, conn *connection) error {
	if conn.direct {
		return nil
	}
	db.trips.Add(1)
	var backendPID int64
	if err := conn.QueryRow(ctx, "SELECT pg_backend_pid()").Scan(&backendPID); err != nil {
		return err
	}
	db.recordBackend(conn, backendPID)
	return nil
}

func (db *DB) recordBackend(conn *connection, backendPID int64) {
	conn.direct = backendPID == int64(conn.PgConn().PID())
	if !conn.direct {
		db.behindPooler.Store(true)
	}
}

// These SQLSTATE codes mean that a prepared statement does not exist, or exists already. Either
// reveals a pooler that detectPooler has missed.
const codeMissingStatement, codeDuplicateStatement = "26000", "42P05"
