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

// Row has the columns of a result as text.
type Row [][]byte

// Text returns a column. NULL is empty.
func (r Row) Text(column int) string { return string(r[column]) }

// Int returns the number in a column. NULL is the smallest number.
func (r Row) Int(column int) int64 {
	if r[column] == nil {
		return math.MinInt64
	}
	n, _ := strconv.ParseInt(string(r[column]), 10, 64)
	return n
}

// run sends several statements in one round trip, and returns the rows of each. The last ones
// may be questions, which read their rows themselves.
func (db *DB) run(ctx context.Context, conn *connection, limit time.Duration, sql string, ahead ...Question) (results [][]Row, err error) {
	db.trips.Add(1)
	owed := conn.takeRollback()
	if owed {
		sql = "ROLLBACK; " + sql
	}
	err = conn.roundTrip(ctx, limit, func(ctx context.Context) error {
		responses := conn.PgConn().Exec(ctx, sql)
		var failed error
		if owed && responses.NextResult() {
			_, failed = responses.ResultReader().Close()
		}
		for n := 0; responses.NextResult(); n++ {
			if i := n - openingStatements; i >= 0 && i < len(ahead) {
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

// start runs the first statements on a connection. If the server has ended that connection
// meanwhile, none of them has run, and start takes another one. It returns no connection if
// it got none.
func (db *DB) start(ctx context.Context, sql string) (conn *connection, results [][]Row, err error) {
	return db.startWith(ctx, func(*connection) (string, []Question) { return sql, nil })
}

// startWith is start for statements that depend on the connection.
func (db *DB) startWith(ctx context.Context, build func(*connection) (string, []Question)) (conn *connection, results [][]Row, err error) {
	for {
		if conn, err = db.acquire(ctx); err != nil {
			return nil, nil, err
		}
		sql, ahead := build(conn)
		results, err = db.run(ctx, conn, lockWait+responseTimeout, sql, ahead...)
		if err == nil || isStatementError(err) || !conn.used || contextDone(ctx) {
			return conn, results, err
		}
		db.rollbackAndRelease(conn)
	}
}

// runAlone runs statements that may run twice outside of a [Tx], and returns the rows of the
// one at an index.
func (db *DB) runAlone(ctx context.Context, sql string, index int) ([]Row, error) {
	conn, results, err := db.start(ctx, sql)
	if conn != nil {
		defer db.rollbackAndRelease(conn)
	}
	if err != nil {
		return nil, err
	}
	return results[index], nil
}

// Number returns the number that a query reads, or 0 if there is no schema. SCHEMA in the
// query becomes the quoted name.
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

// rollbackAndRelease rolls back, if there is a transaction, and gives the connection back. Without a
// rollback, pgbouncer would close its own connection to the server (PG-9). Who uses or closes
// the connection next reads the answer, which has come by then.
func (db *DB) rollbackAndRelease(conn *connection) {
	conn.owesRollback = !conn.broken && !conn.IsClosed() && conn.PgConn().TxStatus() != 'I'
	if !conn.distant() {
		conn.sendRollback()
	}
	db.putBack(conn)
}
