package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/domain"
)

// These numbers are stored in the file's header, as application_id and user_version. Tundish 0.1.2
// refuses every version above its own.
const (
	applicationID = 0x74756e64 // "tund"
	inboxSchema   = 2          // the first version of tundish
	outboxSchema  = 3          // adds the outbox
	schemaV4      = 4          // adds notes, expiry and scheduled messages
	schemaV5      = 5          // adds order by key
	schemaVersion = schemaV5
)

// migration changes the schema from the previous version to version.
type migration struct {
	version int64
	sql     string
}

// migrations returns all migrations, oldest first. Never change one, because existing databases have run it; add a new
// one instead.
func migrations() []migration {
	return []migration{{inboxSchema, inbox.Schema}, {outboxSchema, outbox.Schema}, {schemaV4, inbox.SchemaV4}, {schemaV5, inbox.SchemaV5}}
}

// enableWAL switches the database to WAL mode. The database must belong to tundish or be empty.
//
// The switch needs exclusive access. While SQLite waits for that access, it keeps new readers out,
// so the existing ones can finish. Retrying from Go would let new readers in between attempts, and
// many processes that find the file empty at once could block each other for a long time. So this
// is the only place that sets a busy timeout.
func (s *Store) enableWAL(ctx context.Context, wait *lockWaiter, conn *connection) error {
	return wait.retry(ctx, "open", func() error {
		switchMode, err := conn.prepare(ctx, "PRAGMA journal_mode = WAL")
		if err != nil {
			return err
		}

		if err := conn.exec(ctx, busyTimeoutOn); err != nil {
			return err
		}
		var mode string
		err = switchMode.GetContext(ctx, &mode)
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

// migrate upgrades the schema between the versions from and to, in one transaction. from is 0 for
// an empty database. If several processes try at once, one succeeds, and the others find the work done
// (STO-3). It first switches to WAL mode, because in any other a reader would make its commit fail.
func (s *Store) migrate(ctx context.Context, wait *lockWaiter, conn *connection, from, to int64) error {
	const op = "prepare"
	if err := s.enableWAL(ctx, wait, conn); err != nil {
		return err
	}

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
		return nil // the caller inspects the database again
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

// migrateFrom runs the migrations after version from, up to and including version to, in the
// current transaction.
func migrateFrom(ctx context.Context, conn *connection, from, to int64) error {
	for _, m := range migrations() {
		if m.version <= from || m.version > to {
			continue
		}
		if err := conn.exec(ctx, m.sql); err != nil {
			return explainClash(err)
		}
	}
	return nil
}
