package db

import (
	"context"
	"fmt"

	"github.com/tundish-go/tundish/domain"
)

// schemaContents describes what the schema contains.
type schemaContents struct {
	exists          bool
	relations       int64 // tables, views and the like, but not indexes
	hasVersionTable bool  // the table tundish exists, so the schema is an inbox
}

// schemaContentsSQL returns the query for parseContents, with the server's time as a fourth column. It
// reads only catalogs that every role may read.
func (db *DB) schemaContentsSQL() string {
	return fmt.Sprintf(`
SELECT count(DISTINCT n.oid), count(c.oid), count(c.oid) FILTER (WHERE c.relname = 'tundish' AND c.relkind = 'r'), %s
FROM pg_namespace AS n LEFT JOIN pg_class AS c ON c.relnamespace = n.oid AND c.relkind <> 'i' WHERE n.nspname = %s`,
		serverTime, Quote(db.location.schema))
}

func parseContents(row Row) schemaContents {
	return schemaContents{row.Int(0) > 0, row.Int(1), row.Int(2) > 0}
}

// Exists reports whether the schema contains an inbox. It creates nothing.
func (db *DB) Exists(ctx context.Context) (bool, error) {
	rows, err := db.runAlone(ctx, db.schemaContentsSQL(), 0)
	if err != nil {
		return false, db.describeError(ctx, "read", err)
	}
	db.setClock(rows[0].Int(3))
	contents := parseContents(rows[0])
	return contents.hasVersionTable, db.checkNotForeign(contents)
}

// checkNotForeign returns an error if the schema contains tables of another application (PG-12).
func (db *DB) checkNotForeign(contents schemaContents) error {
	if contents.hasVersionTable || contents.relations == 0 {
		return nil
	}
	return &domain.Error{
		Code: domain.Foreign, Text: fmt.Sprintf("the schema at %s has tables of another application", db.location.label),
		Remedy: "name another one with ?schema=NAME",
	}
}

// CheckIndexes returns an error if the schema lacks some of its indexes. This detects a restore
// from a truncated backup. Such a backup loads without an error, but a backup creates the indexes
// last, so some are missing.
func (t *Tx) CheckIndexes() error {
	isIncomplete, err := t.Row(nil, "SELECT FROM unnest("+t.db.release.Indexes()+") AS name WHERE to_regclass(name::text) IS NULL LIMIT 1")
	if err != nil || !isIncomplete {
		return err
	}
	return t.db.truncatedBackupError()
}

// truncatedBackupError returns the error for an inbox that was restored from an incomplete backup.
func (db *DB) truncatedBackupError() error {
	return &domain.Error{
		Code: domain.Corrupt, Text: fmt.Sprintf("the inbox at %s is incomplete, as after a backup that was cut off", db.location.label),
		Remedy: "restore a whole backup",
	}
}

// InboxLock is the name of the advisory lock that writers of the inbox take. Migrations take it
// too.
const InboxLock = "inbox"

// lockText returns the text whose hash identifies an advisory lock of this schema. Programs of all releases must
// compute the same text, because a migration waits for their writers.
func (db *DB) lockText(name string) string { return db.location.schema + "/" + name }

// lockName returns the SQL literal that names an advisory lock of this schema, or NULL for an empty
// name. The server grants advisory locks in the order of the requests.
func (db *DB) lockName(name string) string {
	if name == "" {
		return "NULL"
	}
	return Quote(db.lockText(name))
}

// LockKey returns the arguments with which the server's functions for advisory locks name a lock of this schema.
func (db *DB) LockKey(name string) string { return lockClass + ", hashtext(" + db.lockName(name) + ")" }

// beginLockedSQL returns statements that begin a transaction, take InboxLock, and set the search path. They work
// without any of the schema's tables and functions.
func (db *DB) beginLockedSQL(ctx context.Context) string {
	return fmt.Sprintf(`BEGIN ISOLATION LEVEL READ COMMITTED; %s; SET LOCAL lock_timeout = %d; SET LOCAL synchronous_commit = on;
SET LOCAL search_path TO %s, pg_temp; SELECT FROM pg_advisory_xact_lock(%s)`,
		idleTimeoutSQL(db.writerIdleTimeout), lockTimeoutFor(ctx).Milliseconds(), db.Quoted(), db.LockKey(InboxLock))
}
