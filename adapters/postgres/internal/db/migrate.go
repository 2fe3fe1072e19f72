package db

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
	"github.com/tundish-go/tundish/adapters/postgres/internal/timeline"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	// migrationTimeout is how long a migration may take. It may have to build the indexes of large tables.
	migrationTimeout = time.Hour
	// tableLockWait is how long a migration waits for a table, such as one that a backup is reading. All other
	// transactions wait behind it, so it gives up before they do. It leaves the server time to find a deadlock.
	tableLockWait = 3 * time.Second
	// maxMigrationAttempts limits how often a migration starts over after a deadlock.
	maxMigrationAttempts = 5
)

// mandate says how much a call of [DB.migrate] may change. Each includes the ones before it.
type mandate int

const (
	mayCatchUp mandate = iota // run the migrations that lock no program out
	mayCreate                 // create a missing inbox
	mayPrepare                // run all migrations, and repair a current schema (PG-16)
)

// Prepare implements [storage.Operated.Prepare].
func (db *DB) Prepare(ctx context.Context) (storage.Preparation, error) {
	return db.migrate(ctx, "prepare", mayPrepare)
}

// migrate makes the schema usable in one transaction, or returns an error that says who can. It changes nothing if
// another process has done so first (PG-12.4).
func (db *DB) migrate(ctx context.Context, op string, may mandate) (storage.Preparation, error) {
	for attempt := 1; ; attempt++ {
		done, err := db.tryMigrate(ctx, op, may)
		if !hasCode(err, codeDeadlock) || attempt == maxMigrationAttempts {
			return done, db.describeError(ctx, op, err)
		}
	}
}

// tryMigrate makes one attempt. It first waits for the inbox's lock, and so for any process that is creating or
// migrating the tables. New tables appear in the catalogs a moment before all statements can find them.
func (db *DB) tryMigrate(ctx context.Context, op string, may mandate) (none storage.Preparation, _ error) {
	conn, results, err := db.start(ctx, db.beginLockedSQL(ctx)+"; "+db.schemaContentsSQL())
	if conn != nil { // even if the statement failed
		defer db.rollbackAndRelease(conn)
	}
	if err != nil {
		return none, err
	}
	contents := parseContents(results[len(results)-1][0])
	if err := db.checkNotForeign(contents); err != nil {
		return none, err
	}
	if !contents.hasVersionTable {
		if may < mayCreate {
			return none, nil
		}
		return db.create(ctx, conn, contents.exists)
	}

	stored, err := db.readStoredSchema(ctx, conn)
	if err != nil {
		return none, err
	}
	if err := db.refusal(stored, may); err != nil {
		return none, err
	}
	if may < mayPrepare && stored.Version >= db.release.Version {
		return none, nil
	}
	if stored.isReplica && stored.Version < db.release.Version {
		return none, db.newUnfinishedMoveError(op)
	}
	return db.upgrade(ctx, conn, op, stored.Version)
}

// storedSchema is what a migration needs to know about an existing inbox.
type storedSchema struct {
	schema.Numbers
	isOwner   bool // the role has the rights of the tables' owner
	isReplica bool // the tables receive changes by logical replication
}

// readStoredSchema works with every version of the table tundish. Before schema 3, that had no column oldest_client.
func (db *DB) readStoredSchema(ctx context.Context, conn *connection) (storedSchema, error) {
	results, err := db.run(ctx, conn, lockWait+responseTimeout, `
SELECT version, COALESCE((to_jsonb(t) ->> 'oldest_client')::bigint, version), `+schema.IsOwner(Quote(db.Quoted()))+`,
  EXISTS (SELECT FROM pg_subscription_rel WHERE srrelid = t.tableoid)
FROM `+db.Quoted()+`.tundish AS t`)
	if err != nil {
		return storedSchema{}, err
	}
	if len(results[0]) == 0 {
		return storedSchema{}, db.truncatedBackupError()
	}
	row := results[0][0]
	return storedSchema{
		Numbers: schema.Numbers{Version: row.Int(0), OldestClient: row.Int(1)}, isOwner: row.isTrue(2), isReplica: row.isTrue(3),
	}, nil
}

// refusal returns an error unless the role can use the schema, at least after a migration that it may run. Only
// Prepare may lock other programs out. Otherwise, one command on a laptop could stop a service.
func (db *DB) refusal(stored storedSchema, may mandate) error {
	switch fit := db.release.FitOf(stored.Numbers); {
	case fit == schema.TooNew:
		return db.newTooNewError(stored.Version)
	case may == mayPrepare && !stored.isOwner:
		return db.newNotOwnerError()
	case may == mayPrepare, fit == schema.Usable, fit == schema.Behind && stored.isOwner:
		return nil
	default:
		return db.newNotPreparedError(stored.Version, fit)
	}
}

// create makes a new inbox and commits it.
func (db *DB) create(ctx context.Context, conn *connection, schemaExists bool) (storage.Preparation, error) {
	var script []string
	if !schemaExists {
		script = append(script, "CREATE SCHEMA "+db.Quoted())
	}
	script = append(script, db.release.MigrationFrom(0), timeline.Record)

	done, err := db.runAndGrant(ctx, conn, script, "COMMIT")
	if hasCode(err, codeInsufficientPrivilege) {
		return done, db.newCannotCreateError(schemaExists)
	}
	done.Created, done.To = true, db.release.Version
	return done, err
}

// upgrade runs the missing migrations as the tables' owner, and commits them.
func (db *DB) upgrade(ctx context.Context, conn *connection, op string, version int64) (storage.Preparation, error) {
	script := []string{fmt.Sprintf("SET LOCAL lock_timeout = %d", min(tableLockWait, lockTimeoutFor(ctx)).Milliseconds())}
	if version < db.release.Version {
		// Every transaction reads this table, including the outbox's, which do not take the inbox's lock. Writers of
		// the inbox read it after they have got that lock, so the opposite order would deadlock. The commit counter
		// makes waiting programs look at the schema again.
		script = append(script, "LOCK TABLE tundish IN ACCESS EXCLUSIVE MODE", "UPDATE counter SET commits = commits + 1")
	}
	script = append(script, db.release.ActAsOwner())
	if version <= db.release.Version { // a later release's functions must stay
		script = append(script, db.release.MigrationFrom(version))
	}
	script = append(script, timeline.RaiseSequences)

	done, err := db.runAndGrant(ctx, conn, script, "")
	if err != nil {
		return done, db.explainFailedUpgrade(ctx, op, err)
	}
	// The server would finish a script even if its client were gone. This way, an interrupted migration changes nothing.
	_, err = db.run(ctx, conn, responseTimeout, "COMMIT")
	done.From, done.To = version, max(version, db.release.Version)
	return done, err
}

// runAndGrant runs the statements of script, gives other roles the rights that they lack, and runs last, which may be
// empty. All this takes one round trip. The result has only the grants.
func (db *DB) runAndGrant(ctx context.Context, conn *connection, script []string, last string) (done storage.Preparation, _ error) {
	const settings = "SET LOCAL statement_timeout = 0; SET LOCAL jit = off"
	missing := db.release.MissingGrants()
	results, err := db.run(ctx, conn, migrationTimeout,
		strings.Join(slices.Concat([]string{settings}, script, []string{missing, db.release.GrantMissing(), missing, last}), ";\n"))
	if err != nil {
		return done, err
	}

	if last != "" {
		results = results[:len(results)-1]
	}
	before, after := results[len(results)-3], results[len(results)-1]
	for _, row := range after {
		done.Ungranted = append(done.Ungranted, row.Text(0))
	}
	for _, row := range before { // the server only warns of a GRANT that the role may not give
		if isDirect := row.isTrue(1); isDirect && !slices.Contains(done.Ungranted, row.Text(0)) {
			done.Granted = append(done.Granted, row.Text(0))
		}
	}
	return done, nil
}
