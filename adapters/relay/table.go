package relay

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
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

// createIndexes lets each statement pass over the rows of other inboxes and keys.
func (t table) createIndexes(ctx context.Context) error {
	_, err := t.exec(ctx, "index", `CREATE INDEX IF NOT EXISTS tundish_relay_inbox ON tundish_relay (inbox) WHERE error IS NULL`)
	if err == nil {
		_, err = t.exec(ctx, "index", `CREATE INDEX IF NOT EXISTS tundish_relay_key ON tundish_relay (inbox, queue, key) WHERE key IS NOT NULL`)
	}
	return err
}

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

// table has the SQL for the application's database. Each statement gives its connection back before the
// next one begins, so a pool of one connection is enough. A parameter called name is the name of an inbox.
type table struct{ db *sql.DB }

// settings describe the application's database.
type settings struct {
	path              string // empty if it is in memory
	busyTimeoutMillis int
	readsUncommitted  bool
}

func (t table) describe(ctx context.Context) (s settings, _ error) {
	const query = `SELECT file, timeout, read_uncommitted FROM pragma_database_list, pragma_busy_timeout, pragma_read_uncommitted WHERE name = 'main'`
	if err := t.db.QueryRowContext(ctx, query).Scan(&s.path, &s.busyTimeoutMillis, &s.readsUncommitted); err != nil {
		return s, &domain.Error{
			Code: domain.IO, Text: "Options.AppDB cannot be read", Err: err,
			Remedy: "pass an open SQLite database, or leave it nil if your tables are on PostgreSQL",
		}
	}
	return s, nil
}

func (t table) create(ctx context.Context) error {
	_, err := t.exec(ctx, "create", createSQL)
	return err
}

const insertSQL = `INSERT INTO tundish_relay (inbox, token, queue, key, release_at, expires_at, payload) VALUES (?, ?, ?, ?, ?, ?, ?)`

func insertRow(ctx context.Context, insert *sql.Stmt, name string, r row) error {
	var key any // not every driver takes a pointer
	if r.key != nil {
		key = *r.key
	}
	_, err := insert.ExecContext(ctx, name, r.token, r.queue, key, r.releaseAt, r.expiresAt, r.payload)
	return wrapTransactionError(err)
}

// databaseOf returns the path of the main database of tx, which is empty if it is in memory. Unlike a
// SELECT, the PRAGMA takes no snapshot, after which a deferred transaction could not wait for the lock.
func databaseOf(ctx context.Context, tx *sql.Tx) (path string, err error) {
	var number, name any
	err = tx.QueryRowContext(ctx, `PRAGMA database_list`).Scan(&number, &name, &path)
	return path, wrapTransactionError(err)
}

// waitingRows says whether any rows wait for one inbox, and for all inboxes together.
type waitingRows struct{ hasOwn, hasAny bool }

func (t table) waitingFor(ctx context.Context, name string) (waitingRows, error) {
	const query = `SELECT EXISTS (SELECT 1 FROM tundish_relay WHERE inbox = ? AND error IS NULL) FROM tundish_relay WHERE error IS NULL LIMIT 1`
	return first(collect(ctx, t.db, func(rows *sql.Rows) (waitingRows, error) {
		waiting := waitingRows{hasAny: true}
		err := rows.Scan(&waiting.hasOwn)
		return waiting, err
	}, query, name))
}

// readdressSQL returns the statement that gives the rows of one inbox to another. It has no parameters, because
// a warning offers it to the operator.
func readdressSQL(from, to string) string {
	return "UPDATE tundish_relay SET inbox = " + textSQL(to) + " WHERE inbox = " + textSQL(from) + ";"
}

// textSQL returns an expression for text that can be copied from a log. It has no character that a logger would
// escape, such as the backslashes of a path on Windows.
func textSQL(text string) string {
	expression := strings.ReplaceAll(text, "'", "''")
	for _, c := range text {
		if c == '\\' || c == '"' || !strconv.IsPrint(c) {
			expression = strings.ReplaceAll(expression, string(c), fmt.Sprintf("' || char(%d) || '", c))
		}
	}
	return "'" + expression + "'"
}

// takeWriteLock takes the database's write lock, and releases it without a change.
func (t table) takeWriteLock(ctx context.Context) error {
	_, err := t.exec(ctx, "update", `UPDATE tundish_relay SET inbox = inbox WHERE 0`)
	return err
}

// selectSQL reads the rows that wait. The casts keep a value of the wrong type from
// failing a whole batch.
const selectSQL = `
SELECT id, token, queue, key, CAST(release_at AS INTEGER), CAST(expires_at AS INTEGER), CAST(payload AS BLOB)
FROM tundish_relay WHERE error IS NULL`

// scanRow reads a row of selectSQL.
func scanRow(rows *sql.Rows) (r row, _ error) {
	err := rows.Scan(&r.id, &r.token, &r.queue, &r.key, &r.releaseAt, &r.expiresAt, &r.payload)
	return r, err
}

// newestWithKey returns the last row with a key under any of the names, or the zero value.
func (t table) newestWithKey(ctx context.Context, names []string, queue, key string) (row, error) {
	query := selectSQL + ` AND queue = ? AND key = ? AND inbox IN (` + placeholders(len(names)) + `) ORDER BY id DESC LIMIT 1`
	return first(collect(ctx, t.db, scanRow, query, appendTexts([]any{queue, key}, names)...))
}

// oldest returns the next batch. full reports that more rows may follow it.
func (t table) oldest(ctx context.Context, name string) (batch []row, full bool, err error) {
	bytes := 0
	isFull := func(batch []row) bool { return len(batch) == batchRows || bytes >= batchBytes }
	scan := func(rows *sql.Rows) (row, error) {
		r, err := scanRow(rows)
		if err != nil {
			return r, err
		}
		bytes += len(r.payload)
		return r, nil
	}
	batch, err = collectUntil(ctx, t.db, scan, isFull, selectSQL+` AND inbox = ? ORDER BY id`, name)
	return batch, err == nil && isFull(batch), err
}

func (t table) remove(ctx context.Context, rows movedRows) error {
	query, args := deleteStatement(rows)
	_, err := t.exec(ctx, "delete from", query, args...)
	return err
}

// deleteStatement deletes rows by their tokens. Ids alone would not do: another process may have deleted
// these rows, and new ones may have their ids by now. The ids keep it from reading a neighbor's backlog, since
// SQLite ignores the index once ANALYZE has found that most rows belong to one inbox.
func deleteStatement(rows movedRows) (query string, args []any) {
	args = appendTexts([]any{rows.name, rows.firstID, rows.lastID}, rows.tokens)
	return `DELETE FROM tundish_relay WHERE inbox = ? AND error IS NULL AND id BETWEEN ? AND ? AND CAST(token AS TEXT) IN (` + placeholders(len(rows.tokens)) + `)`, args
}

func appendTexts(args []any, texts []string) []any {
	for _, text := range texts {
		args = append(args, text)
	}
	return args
}

func placeholders(n int) string { return strings.TrimSuffix(strings.Repeat("?,", n), ",") }

// setAside keeps a row out of all later batches, and stores the reason in it.
func (t table) setAside(ctx context.Context, r row, reason error) error {
	_, err := t.exec(ctx, "update", `UPDATE tundish_relay SET error = ? WHERE id = ? AND CAST(token AS TEXT) = ?`, reason.Error(), r.id, r.token)
	return err
}
