package db

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// migrationTimeout is how long a migration may take.
const migrationTimeout = 10 * time.Minute

// ownTables are those of this package. Tundish can only have one row.
const ownTables = `
CREATE TABLE tundish (version bigint NOT NULL, one boolean PRIMARY KEY DEFAULT true CHECK (one));
INSERT INTO tundish VALUES (0);
CREATE TABLE token (id bigint PRIMARY KEY, lost boolean NOT NULL DEFAULT false);
` + openingFunction

// openingFunction is what each transaction runs first: one statement, because the server parses and
// plans each statement of a client again, but those of its functions once in a connection.
// Such a plan may be from a time when the tables were empty, so it must use the indexes.
//
// Somebody who has waited for the locks for half of the time that a frozen process may keep
// them gets less time to answer, and is told so. Keep the arguments and the columns in new
// versions: older programs learn from it that they are old.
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

// schemaContents says what a schema has.
type schemaContents struct {
	exists          bool // it exists
	relations       int64
	hasVersionTable bool // the table tundish is there
}

// contentsSQL reads what is in the schema, from catalogs that everybody may read.
func (db *DB) contentsSQL() string {
	return fmt.Sprintf(`
SELECT count(DISTINCT n.oid), count(c.oid), count(c.oid) FILTER (WHERE c.relname = 'tundish' AND c.relkind = 'r'), %s
FROM pg_namespace AS n LEFT JOIN pg_class AS c ON c.relnamespace = n.oid AND c.relkind <> 'i' WHERE n.nspname = %s`,
		serverTime, Quote(db.location.schema))
}

func parseContents(row Row) schemaContents {
	return schemaContents{row.Int(0) > 0, row.Int(1), row.Int(2) > 0}
}

// Exists reports whether the schema has an inbox. It creates nothing.
func (db *DB) Exists(ctx context.Context) (bool, error) {
	rows, err := db.runAlone(ctx, db.contentsSQL(), 0)
	if err != nil {
		return false, db.describeError(ctx, "read", err)
	}
	db.setClock(rows[0].Int(3))
	contents := parseContents(rows[0])
	return contents.hasVersionTable, db.checkNotForeign(contents)
}

// checkNotForeign returns an error if the tables belong to somebody else (PG-12).
func (db *DB) checkNotForeign(contents schemaContents) error {
	if contents.hasVersionTable || contents.relations == 0 {
		return nil
	}
	return &domain.Error{
		Code: domain.Foreign, Text: fmt.Sprintf("the schema at %s has tables of another application", db.location.label),
		Remedy: "name another one with ?schema=NAME",
	}
}

// CheckIndexes returns an error if some are missing. The server loads a backup that was cut off
// without an error, and the indexes are at its end.
func (t *Tx) CheckIndexes() error {
	want, found := 0, 0
	for _, script := range slices.Concat([]string{ownTables}, t.db.migrations) {
		for _, index := range []string{"PRIMARY KEY", "CREATE INDEX", "CREATE UNIQUE INDEX"} {
			want += strings.Count(script, index)
		}
		want -= strings.Count(script, unversioned.IndexPrefix) // a schema is whole without these
	}
	_, err := t.Row([]any{&found}, "SELECT count(*) FROM pg_indexes WHERE schemaname = $1 AND NOT starts_with(indexname, $2)", t.db.location.schema, unversioned.IndexPrefix)
	if err != nil || found >= want {
		return err
	}
	return t.db.truncatedBackupError()
}

// truncatedBackupError is the error for an inbox that lacks what a backup has at its end.
func (db *DB) truncatedBackupError() error {
	return &domain.Error{
		Code: domain.Corrupt, Text: fmt.Sprintf("the inbox at %s is incomplete, as after a backup that was cut off", db.location.label),
		Remedy: "restore a whole backup",
	}
}

// InboxLock is the advisory lock of the inbox. A migration takes it too.
const InboxLock = "inbox"

// lockName returns the name of an advisory lock of this schema for SQL. The server grants
// these locks in turn.
func (db *DB) lockName(name string) string {
	if name == "" {
		return "NULL"
	}
	return Quote(db.location.schema + "/" + name)
}

// beginLockedSQL begins a transaction with the lock of the inbox.
func (db *DB) beginLockedSQL(ctx context.Context) string {
	return fmt.Sprintf(`BEGIN ISOLATION LEVEL READ COMMITTED; %s; SET LOCAL lock_timeout = %d; SET LOCAL synchronous_commit = on;
SELECT FROM pg_advisory_xact_lock(%s, hashtext(%s))`, idleTimeoutSQL(writerIdleTimeout), lockTimeoutFor(ctx).Milliseconds(), lockClass, db.lockName(InboxLock))
}

// awaitTables waits until the creator of new tables has released its lock. Others see the
// tables a moment before, but the server may still tell them that there are none.
func (db *DB) awaitTables(ctx context.Context) error {
	_, err := db.runAlone(ctx, db.beginLockedSQL(ctx)+"; COMMIT", 0)
	return db.describeError(ctx, "read", err)
}

// migrate creates the tables or brings them up to date, in one transaction. If somebody else
// was faster, it does nothing.
func (db *DB) migrate(ctx context.Context) error {
	conn, results, err := db.start(ctx, db.beginLockedSQL(ctx)+"; "+db.contentsSQL())
	if conn != nil {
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

// notOwnerError is the answer to a role that may not create the tables. Those who only use an
// inbox never may, also after the SQL that doctor prints.
func (db *DB) notOwnerError(schemaExists bool) error {
	remedy := "its owner must publish once: " + address.FirstPublish(db.location.label)
	if !schemaExists {
		remedy = "there is no such schema; look at its name, or run the SQL that `tundish doctor` prints"
	}
	return &domain.Error{Code: domain.Denied, Text: fmt.Sprintf("cannot create the inbox at %s: the role lacks a right", db.location.label), Remedy: remedy}
}
