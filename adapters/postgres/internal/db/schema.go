package db

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// migrationTimeout is how long a migration may take.
const migrationTimeout = 10 * time.Minute

// ownTables creates the tables of this package: tundish, whose only row holds the schema version,
// and token, which holds the commit tokens.
const ownTables = `
CREATE TABLE tundish (version bigint NOT NULL, one boolean PRIMARY KEY DEFAULT true CHECK (one));
INSERT INTO tundish VALUES (0);
CREATE TABLE token (id bigint PRIMARY KEY, lost boolean NOT NULL DEFAULT false);
` + openingFunction

// openingFunction creates the SQL function that each transaction calls first. It applies the
// settings, takes the locks, and returns the time and the schema version. It is a function because
// the server plans a client's statements each time, but a function's statements only once per
// connection. Such a plan may date from when the tables were empty, so sequential scans are
// switched off.
//
// A client that has waited for the locks for more than half of writerIdleTimeout may have been suspended
// meanwhile, and would then keep the locks. So the function shortens that client's idle timeout to
// 250 ms, and returns suspect = 1. A client that is still running restores the timeout.
//
// Later versions must keep the arguments and the result columns, because the last release calls the function during a
// deploy, to find out that the schema is newer.
const openingFunction = `
CREATE FUNCTION opening(path text, idle integer, patience integer, shared text, locked text, OUT micros bigint, OUT suspect integer, OUT version bigint)
LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('search_path', path, true), set_config('idle_in_transaction_session_timeout', idle::text, true),
    set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true);
  suspect := 0;
  IF patience > 0 THEN
    PERFORM set_config('lock_timeout', patience::text, true), set_config('synchronous_commit', 'on', true);
    IF shared IS NOT NULL THEN PERFORM pg_advisory_xact_lock_shared(` + lockClass + `, hashtext(shared)); END IF;
    IF locked IS NOT NULL THEN PERFORM pg_advisory_xact_lock(` + lockClass + `, hashtext(locked)); END IF;
    IF clock_timestamp() > now() + interval '500 ms' THEN
      suspect := 1;
      PERFORM set_config('idle_in_transaction_session_timeout', '250', true);
    END IF;
  END IF;
  micros := extract(epoch FROM clock_timestamp()) * 1000000;
  version := (SELECT t.version FROM tundish AS t);
END $$;
`

// wholeSchema returns the script that creates a new schema's objects.
func (db *DB) wholeSchema() string { return ownTables + strings.Join(db.migrations, "") }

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
	want, found := 0, 0
	optional := regexp.MustCompile("CREATE INDEX IF NOT EXISTS (" + unversioned.IndexNames() + ")")
	for _, script := range slices.Concat([]string{ownTables}, t.db.migrations) {
		for _, index := range []string{"PRIMARY KEY", "NOT NULL UNIQUE", "CREATE INDEX", "CREATE UNIQUE INDEX"} {
			want += strings.Count(script, index)
		}
		want -= len(optional.FindAllString(script, -1))
	}
	query := "SELECT count(*) FROM pg_indexes WHERE schemaname = $1 AND indexname !~ $2 AND tablename = ANY(" + unversioned.RequiredTables(t.db.wholeSchema()) + ")"
	_, err := t.Row([]any{&found}, query, t.db.location.schema, unversioned.IndexNames())
	if err != nil || found >= want {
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

// lockName returns the SQL literal that names an advisory lock of this schema, or NULL for an empty
// name. The server grants advisory locks in the order of the requests.
func (db *DB) lockName(name string) string {
	if name == "" {
		return "NULL"
	}
	return Quote(unversioned.LockName(db.location.schema, name))
}

// beginLockedSQL returns statements that begin a transaction and take InboxLock. They work without
// any of the schema's tables and functions.
func (db *DB) beginLockedSQL(ctx context.Context) string {
	return fmt.Sprintf(`BEGIN ISOLATION LEVEL READ COMMITTED; %s; SET LOCAL lock_timeout = %d; SET LOCAL synchronous_commit = on;
SELECT FROM pg_advisory_xact_lock(%s, hashtext(%s))`, idleTimeoutSQL(db.writerIdleTimeout), lockTimeoutFor(ctx).Milliseconds(), lockClass, db.lockName(InboxLock))
}

// awaitTables waits until the process that is creating the tables has released its lock. The tables
// appear in the catalogs a moment before the lock is released, and during that moment a statement
// may still fail to find them.
func (db *DB) awaitTables(ctx context.Context) error {
	_, err := db.runAlone(ctx, db.beginLockedSQL(ctx)+"; COMMIT", 0)
	return db.describeError(ctx, "read", err)
}

// migrate creates the tables or upgrades them to the current version, in one transaction. It does
// nothing if another process has done so first.
func (db *DB) migrate(ctx context.Context) error {
	conn, results, err := db.start(ctx, db.beginLockedSQL(ctx)+"; "+db.schemaContentsSQL())
	if conn != nil { // even if the statement failed
		defer db.rollbackAndRelease(conn)
	}
	if err != nil {
		return db.describeError(ctx, "create", err)
	}
	contents := parseContents(results[len(results)-1][0])
	if err := db.checkNotForeign(contents); err != nil {
		return err
	}

	var script strings.Builder
	if !contents.exists {
		script.WriteString("CREATE SCHEMA " + db.Quoted() + ";")
	}
	script.WriteString("SET LOCAL search_path TO " + db.Quoted() + ", pg_temp;")
	version := int64(0)
	if contents.hasVersionTable {
		if results, err = db.run(ctx, conn, responseTimeout, "SELECT version FROM "+db.Quoted()+".tundish"); err != nil {
			return db.describeError(ctx, "read", err)
		}
		if len(results[0]) == 0 {
			return db.truncatedBackupError()
		}
		version = results[0][0].Int(0)
	} else {
		script.WriteString(ownTables)
	}
	if version >= int64(len(db.migrations)) {
		return nil
	}
	for _, migration := range db.migrations[version:] {
		script.WriteString(migration + ";")
	}
	fmt.Fprintf(&script, "UPDATE tundish SET version = %d; COMMIT", len(db.migrations))

	_, err = db.run(ctx, conn, migrationTimeout, script.String())
	if !contents.hasVersionTable && hasCode(err, "42501") {
		return db.notOwnerError(contents.exists)
	}
	return db.describeError(ctx, "create", err)
}

// notOwnerError returns the error for a role that may not create the tables. The member role, which
// `tundish doctor` tells the user to create, never has that right. Only the owner role does.
func (db *DB) notOwnerError(schemaExists bool) error {
	remedy := "its owner must create it: " + address.PrepareCommand(db.location.label)
	if !schemaExists {
		remedy = "there is no such schema; look at its name, or run the SQL that `tundish doctor` prints"
	}
	return &domain.Error{Code: domain.Denied, Text: fmt.Sprintf("cannot create the inbox at %s: the role lacks a right", db.location.label), Remedy: remedy}
}
