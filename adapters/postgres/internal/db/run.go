package db

import (
	"context"
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// Row is one row of a result. Its columns are in PostgreSQL's text format, and nil for NULL.
type Row [][]byte

// Text returns a column as a string, which is empty for NULL.
func (r Row) Text(column int) string { return string(r[column]) }

// Int returns a column as a number, which is [math.MinInt64] for NULL.
func (r Row) Int(column int) int64 {
	if r[column] == nil {
		return math.MinInt64
	}
	n, _ := strconv.ParseInt(string(r[column]), 10, 64)
	return n
}

// isTrue reports whether a boolean column is true.
func (r Row) isTrue(column int) bool { return r.Text(column) == "t" }

// run sends the statements in sql in one round trip, preceded by a ROLLBACK or an UNLISTEN if the connection
// still needs one. It returns the rows of each statement in sql. The server may be silent for at most
// limit.
//
// If ahead has queries, sql must be the result of openingSQL followed by their SQL. Their rows are
// scanned into their own destinations, and are not returned.
func (db *DB) run(ctx context.Context, conn *connection, limit time.Duration, sql string, ahead ...Question) (results [][]Row, err error) {
	db.trips.Add(1)
	return conn.run(ctx, limit, sql, ahead)
}

// run is [DB.run] without counting the round trip.
func (conn *connection) run(ctx context.Context, limit time.Duration, sql string, ahead []Question) (results [][]Row, err error) {
	var owed []string
	if conn.takeRollback() {
		owed = append(owed, "ROLLBACK")
	}
	if conn.owesUnlisten {
		owed = append(owed, "BEGIN", "UNLISTEN *", "COMMIT")
	}
	sql = strings.Join(append(owed, sql), "; ")

	err = conn.roundTrip(ctx, limit, func(ctx context.Context) error {
		responses := conn.PgConn().Exec(ctx, sql)
		var failed error
		done := 0
		for ; done < len(owed) && failed == nil && responses.NextResult(); done++ {
			_, failed = responses.ResultReader().Close()
		}
		conn.owesUnlisten = conn.owesUnlisten && (done < len(owed) || failed != nil)

		for n := 0; responses.NextResult(); n++ {
			i := n - openingStatements // the queries in ahead follow the opening's own statements
			if i >= 0 && i < len(ahead) {
				failed = errors.Join(failed, ahead[i].read(pgx.RowsFromResultReader(conn.TypeMap(), responses.ResultReader())))
				continue
			}

			read := responses.ResultReader().Read()
			failed = errors.Join(failed, read.Err)
			rows := make([]Row, len(read.Rows))
			for i, row := range read.Rows {
				rows[i] = row
			}
			results = append(results, rows)
		}
		return errors.Join(failed, responses.Close())
	})
	return results, err
}

// start acquires a connection and runs sql as the first statements on it. If an idle connection
// turns out to be closed, start opens a new one. The caller must release the returned
// connection, even after an error; it is nil only if none could be opened.
func (db *DB) start(ctx context.Context, sql string) (conn *connection, results [][]Row, err error) {
	return db.startWith(ctx, func(*connection) (string, []Question) { return sql, nil })
}

// startWith is like start, but calls build to get the statements for each connection that it tries.
func (db *DB) startWith(ctx context.Context, build func(*connection) (string, []Question)) (conn *connection, results [][]Row, err error) {
	for attempt := 1; ; attempt++ {
		if conn, err = db.acquire(ctx); err != nil {
			return nil, nil, err
		}
		sql, ahead := build(conn)
		results, err = db.run(ctx, conn, lockWait+responseTimeout, sql, ahead...)
		closedWhileIdle := err != nil && !isStatementError(err) && conn.wasIdle
		if !closedWhileIdle || contextDone(ctx) || attempt == maxBeginAttempts {
			return conn, results, err
		}
		db.rollbackAndRelease(conn)
		db.discardIdle()
	}
}

// runAlone runs statements outside a [Tx], and returns the rows of the statement at index. The
// statements must be safe to run twice.
func (db *DB) runAlone(ctx context.Context, sql string, index int) ([]Row, error) {
	conn, results, err := db.start(ctx, sql)
	if conn != nil { // even if the statement failed
		defer db.rollbackAndRelease(conn)
	}
	if err != nil {
		return nil, err
	}
	return results[index], nil
}

// Number returns the number that query selects, or 0 if the inbox does not exist. The word SCHEMA
// in query is replaced by the quoted name of the schema.
func (db *DB) Number(ctx context.Context, query string) (int64, error) {
	rows, err := db.runAlone(ctx, strings.ReplaceAll(query, "SCHEMA", db.Quoted()), 0)
	if isMissingObject(err) {
		return 0, nil
	}
	if err != nil || len(rows) == 0 {
		return 0, db.describeError(ctx, "read", err)
	}
	return rows[0].Int(0), nil
}

// rollbackAndRelease rolls back any open transaction and returns the connection to the pool.
// Without the ROLLBACK, pgbouncer would close its own connection to the server (PG-9). It does not
// wait for the response, which is read when the connection is next used or closed.
func (db *DB) rollbackAndRelease(conn *connection) {
	conn.owesRollback = !conn.broken && !conn.IsClosed() && conn.inTransaction()
	if !conn.distant() {
		conn.sendRollback()
	}
	db.putBack(conn)
}
