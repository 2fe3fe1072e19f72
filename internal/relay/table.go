package relay

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// The table is not STRICT, because older versions of SQLite could then not open the application's
// file. SQLite has one writer at a time, so the ids of the rows are in the order of their commits.
const createSQL = `CREATE TABLE IF NOT EXISTS tundish_relay (
  id INTEGER PRIMARY KEY,
  inbox TEXT NOT NULL,
  token TEXT NOT NULL,
  queue TEXT NOT NULL,
  key TEXT,
  release_at INTEGER NOT NULL,
  expires_at INTEGER NOT NULL,
  error TEXT,
  payload BLOB NOT NULL
)`

// A batch ends with the row that reaches one of these limits.
const (
	batchRows  = 500
	batchBytes = 4 << 20
)

// row is a message that waits in the table.
type row struct {
	id        int64  // gives the order; it is used again after a delete or a restore
	token     string // identifies the row for ever
	queue     string
	key       *string
	releaseAt int64 // Unix seconds; 0 means at once
	expiresAt int64 // Unix seconds; 0 means never
	payload   []byte
}

// table has the SQL for the application's database. Each method is one statement, and gives its
// connection back before it returns, so a pool of one connection is enough.
type table struct {
	db    *sql.DB
	inbox string // the name of the inbox whose rows it adds and reads
}

// describe returns the path of the database, which is empty if it is in memory, and its busy timeout.
func (t table) describe(ctx context.Context) (path string, timeoutMillis int, err error) {
	const query = `SELECT file, timeout FROM pragma_database_list, pragma_busy_timeout WHERE name = 'main'`
	if err := t.db.QueryRowContext(ctx, query).Scan(&path, &timeoutMillis); err != nil {
		return "", 0, &domain.Error{
			Code: domain.IO, Text: "Options.AppDB cannot be read", Err: err,
			Remedy: "pass an open SQLite database, or leave it nil if your tables are on PostgreSQL",
		}
	}
	return path, timeoutMillis, nil
}

func (t table) create(ctx context.Context) error {
	_, err := t.db.ExecContext(ctx, createSQL)
	return wrapTableError("create", err)
}

func (t table) insert(ctx context.Context, tx *sql.Tx, r row) error {
	const query = `INSERT INTO tundish_relay (inbox, token, queue, key, release_at, expires_at, payload) VALUES (?, ?, ?, ?, ?, ?, ?)`
	var key any // not every driver takes a pointer
	if r.key != nil {
		key = *r.key
	}
	_, err := tx.ExecContext(ctx, query, t.inbox, r.token, r.queue, key, r.releaseAt, r.expiresAt, r.payload)
	return wrapTransactionError(err)
}

// databaseOf returns the path of the main database of tx, which is empty if it is in memory. Unlike a
// SELECT, the PRAGMA takes no snapshot, after which a deferred transaction could not wait for the lock.
func databaseOf(ctx context.Context, tx *sql.Tx) (path string, err error) {
	var number, name any
	err = tx.QueryRowContext(ctx, `PRAGMA database_list`).Scan(&number, &name, &path)
	return path, wrapTransactionError(err)
}

func (t table) hasRows(ctx context.Context) (found bool, err error) {
	err = t.db.QueryRowContext(ctx, `SELECT EXISTS (`+selectSQL+`)`, t.inbox).Scan(&found)
	return found, wrapTableError("read", err)
}

// otherInbox returns the name of another inbox for which rows wait, or "" if there is none.
func (t table) otherInbox(ctx context.Context) (name string, err error) {
	err = t.db.QueryRowContext(ctx, `SELECT coalesce(min(inbox), '') FROM tundish_relay WHERE inbox <> ?`, t.inbox).Scan(&name)
	return name, wrapTableError("read", err)
}

// selectSQL reads the rows that wait for an inbox. The casts keep a value of the wrong type from
// failing a whole batch.
const selectSQL = `
SELECT id, token, queue, key, CAST(release_at AS INTEGER), CAST(expires_at AS INTEGER), CAST(payload AS BLOB)
FROM tundish_relay WHERE inbox = ? AND error IS NULL`

// columns returns the destinations for a row of selectSQL.
func (r *row) columns() []any {
	return []any{&r.id, &r.token, &r.queue, &r.key, &r.releaseAt, &r.expiresAt, &r.payload}
}

func (t table) newestWithKey(ctx context.Context, queue, key string) (r row, found bool, err error) {
	err = t.db.QueryRowContext(ctx, selectSQL+` AND queue = ? AND key = ? ORDER BY id DESC LIMIT 1`, t.inbox, queue, key).Scan(r.columns()...)
	if errors.Is(err, sql.ErrNoRows) {
		return r, false, nil
	}
	return r, err == nil, wrapTableError("read", err)
}

// oldest returns the next batch. full reports that more rows may follow it.
func (t table) oldest(ctx context.Context) (batch []row, full bool, err error) {
	rows, err := t.db.QueryContext(ctx, selectSQL+` ORDER BY id`, t.inbox)
	if err != nil {
		return nil, false, wrapTableError("read", err)
	}
	defer rows.Close()

	bytes := 0
	for !full && rows.Next() {
		var r row
		if err := rows.Scan(r.columns()...); err != nil {
			return nil, false, wrapTableError("read", err)
		}
		batch = append(batch, r)
		bytes += len(r.payload)
		full = len(batch) == batchRows || bytes >= batchBytes
	}
	return batch, full, wrapTableError("read", rows.Err())
}

func (t table) remove(ctx context.Context, rows movedRows) error {
	return wrapTableError("delete from", deleteRows(ctx, t.db, rows))
}

// executor is a database or a transaction.
type executor interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// deleteRows deletes rows by their tokens. Ids alone would not do: another process may have deleted
// these rows, and new ones may have their ids by now.
func deleteRows(ctx context.Context, db executor, rows movedRows) error {
	args := []any{rows.lastID}
	for _, token := range rows.tokens {
		args = append(args, token)
	}
	placeholders := strings.TrimSuffix(strings.Repeat("?,", len(rows.tokens)), ",")
	_, err := db.ExecContext(ctx, `DELETE FROM tundish_relay WHERE id <= ? AND CAST(token AS TEXT) IN (`+placeholders+`)`, args...)
	return err
}

// setAside keeps a row out of all later batches, and stores the reason in it.
func (t table) setAside(ctx context.Context, r row, reason error) error {
	_, err := t.db.ExecContext(ctx, `UPDATE tundish_relay SET error = ? WHERE id = ? AND CAST(token AS TEXT) = ?`, reason.Error(), r.id, r.token)
	return wrapTableError("update", err)
}

// wrapTableError returns nil for nil. Drivers share no error codes, so every failure gets the code
// IO, which counts as temporary.
func wrapTableError(verb string, err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.IO, Text: "cannot " + verb + " the table tundish_relay in Options.AppDB", Err: err}
}

// wrapTransactionError is wrapTableError for a statement in the application's transaction.
func wrapTransactionError(err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{
		Code: domain.IO, Text: "cannot publish in your transaction", Err: err,
		Remedy: "it must be open and able to write; if the database is locked, open it with a busy timeout and _txlock=immediate",
	}
}
