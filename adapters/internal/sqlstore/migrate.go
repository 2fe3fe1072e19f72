package sqlstore

import (
	"context"
	"fmt"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
)

// applicationID is stored in the file's header. It spells "tund".
const applicationID = 0x74756e64

// schemaVersion012 is the schema version of tundish 0.1.2, whose databases have no application id.
const schemaVersion012 = 1

// tables012 lists the tables of tundish 0.1.2, as a sorted JSON array.
const tables012 = `["acks","items","leases","sqlite_sequence","subscribers","subscriptions"]`

// stateTableVersion is the version that has moved the states out of the table counter.
const stateTableVersion = 6

// createSchema creates the core in an empty database. If several processes try at once, one succeeds, and the
// others find the work done (STO-3). It first switches to WAL mode, because in any other a reader would make
// its commit fail.
func (s *Store) createSchema(ctx context.Context, wait *lockWaiter, conn *connection) error {
	if err := s.enableWAL(ctx, wait, conn); err != nil {
		return err
	}
	t, err := s.lockAtVersion(ctx, wait, conn, "prepare", 0)
	if err != nil || t == nil {
		return err
	}

	if err = t.createCore(); err == nil {
		err = t.fail(conn.execControl(ctx, "COMMIT"))
	}
	if err != nil {
		_ = conn.rollback(ctx)
	}
	return err
}

// lockAtVersion begins a write transaction on conn, if the database still has that version. If another process
// has changed it, lockAtVersion returns nil, and the caller must inspect the database again.
func (s *Store) lockAtVersion(ctx context.Context, wait *lockWaiter, conn *connection, op string, version int64) (*tx, error) {
	t := &tx{ctx: ctx, statementCtx: ctx, store: s, conn: conn, op: op}
	err := wait.retry(ctx, op, func() (err error) {
		t.version, err = s.beginAndInspect(ctx, conn, "BEGIN IMMEDIATE")
		return err
	})
	if err != nil {
		return nil, err
	}
	if t.version != version {
		return nil, t.fail(conn.rollback(ctx))
	}
	return t, nil
}

// createCore creates the latest version of the tables that every database has.
func (t *tx) createCore() error {
	t.version = schema.Latest
	if err := t.runScript(schema.Core.Creation(t.version)); err != nil {
		return err
	}
	return t.writeHeader()
}

func (t *tx) writeHeader() error {
	return t.runScript(fmt.Sprintf("PRAGMA application_id = %d; PRAGMA user_version = %d", applicationID, t.version))
}

// migrate brings the database of an earlier release to the latest version.
func (t *tx) migrate() error {
	if t.version == schemaVersion012 {
		if err := t.createCore(); err != nil {
			return err
		}
		return inbox.Upgrade012(t.ctx, t, t.store.opts.Expressions)
	}

	if err := t.requireAllTables(); err != nil {
		return err
	}
	additions, err := t.addedObjects()
	if err != nil {
		return err
	}
	for t.version < schema.Latest {
		if err := t.migrateToNextVersion(); err != nil {
			return err
		}
	}
	if err := t.recreateDropped(additions); err != nil {
		return err
	}
	return t.writeHeader()
}

// requireAllTables returns an error if a table is missing. A migration would fail with an obscure error, or skip
// the rest of that table's part.
func (t *tx) requireAllTables() error {
	missing, err := t.missingObjects()
	for _, object := range missing {
		if object.Kind == "table" {
			return &domain.Error{Code: domain.Corrupt, Text: describeMissing(object), Remedy: remedyFor(domain.Corrupt, t.store.path)}
		}
	}
	return err
}

// migrateToNextVersion runs the next version's files for the parts that exist, and then converts what
// SQL cannot.
func (t *tx) migrateToNextVersion() error {
	t.version++
	for _, part := range t.parts() {
		if err := t.runScript(part.Change(t.version)); err != nil {
			return err
		}
	}
	if t.version != stateTableVersion {
		return nil
	}
	if err := inbox.UpgradeAttemptsIndex(t); err != nil {
		return err
	}
	return inbox.UpgradeStates(t)
}
