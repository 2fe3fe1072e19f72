package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/domain"
)

// The numbers in the header of the file. The old program refuses every version above
// its own.
const (
	applicationID = 0x74756e64 // "tund"
	inboxSchema   = 2          // the first version of tundish
	outboxSchema  = 3          // with the outbox
	schemaV4      = 4          // with notes, expiry and schedules
	schemaVersion = schemaV4
)

// migration changes the schema from the previous version to version.
type migration struct {
	version int64
	sql     string
}

// migrations returns all migrations, the oldest first. A released one never changes. A
// new schema needs a new one.
func migrations() []migration {
	return []migration{{inboxSchema, inbox.Schema}, {outboxSchema, outbox.Schema}, {schemaV4, inbox.SchemaV4}}
}

// create creates a schema in an empty database. If many processes do this at once, one
// does it, and the others find it done (STO-3).
func (s *Store) create(ctx context.Context, wait *lockWaiter, conn *connection, to int64) error {
	if err := s.enableWAL(ctx, wait, conn); err != nil {
		return err
	}
	return s.migrate(ctx, wait, conn, 0, to)
}

// enableWAL switches the database to WAL mode. It must belong to tundish or be empty.
//
// SQLite needs the file for itself for this. While it waits for others to leave, it
// lets nobody new in, but it does when it gives up. Without a timeout, many processes
// that find the file empty at once could block each other for long.
func (s *Store) enableWAL(ctx context.Context, wait *lockWaiter, conn *connection) error {
	return wait.retry(ctx, "open", func() error {
		if err := conn.exec(ctx, busyTimeoutOn); err != nil {
			return err
		}
		var mode string
		err := conn.raw.GetContext(ctx, &mode, "PRAGMA journal_mode = WAL")
		if err := conn.exec(context.WithoutCancel(ctx), busyTimeoutOff); err != nil {
			return err
		}
		if err == nil && mode != "wal" {
			err = &domain.Error{
				Code: domain.Unsupported, Text: cannot("keep a log beside", s.path),
				Remedy: remedyFor(domain.Unsupported, s.path),
			}
		}
		return err
	})
}

// migrate migrates a database from one version, 0 for an empty one, to a later one, in
// one transaction. If another process was faster, it does nothing.
func (s *Store) migrate(ctx context.Context, wait *lockWaiter, conn *connection, from, to int64) error {
	const op = "prepare"
	var version int64
	err := wait.retry(ctx, op, func() (err error) {
		_, version, err = s.beginAndInspect(ctx, conn, "BEGIN IMMEDIATE", to)
		return err
	})
	if err != nil {
		return err
	}
	if version != from {
		if err := conn.rollback(ctx); err != nil {
			return s.describeError(ctx, op, err)
		}
		return nil // begin checks again
	}
	if err := migrateFrom(ctx, conn, from, to); err != nil {
		_ = conn.rollback(ctx)
		return s.describeError(ctx, op, err)
	}
	if err := conn.execControl(ctx, "COMMIT"); err != nil {
		_ = conn.rollback(ctx)
		return s.describeError(ctx, op, err)
	}
	return nil
}

// migrateFrom runs the missing migrations in the current transaction.
func migrateFrom(ctx context.Context, conn *connection, from, to int64) error {
	for _, m := range migrations() {
		if m.version <= from || m.version > to {
			continue
		}
		if err := conn.exec(ctx, m.sql); err != nil {
			return err
		}
	}
	return nil
}
