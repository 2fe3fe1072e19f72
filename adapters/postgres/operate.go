package postgres

import (
	"context"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// numbersSkippedAfterRestore is how far AfterRestore advances each counter. It is meant to exceed
// the numbers issued since the backup, so that none is issued twice.
const numbersSkippedAfterRestore = 1_000_000

// Inspect implements [storage.Operated].
func (s *Store) Inspect(ctx context.Context) (storage.Server, error) { return s.db.Inspect(ctx) }

// AfterRestore implements [storage.Operated].
func (s *Store) AfterRestore(ctx context.Context, hold outbox.Hold) (held int64, err error) {
	purpose := inbox.Writing()
	purpose.Keeps = true
	err = s.db.Update(ctx, purpose, func(t *db.Tx) error {
		if err := t.CheckIndexes(); err != nil {
			return err
		}
		// Every transaction that changes a lane reads outbox_hold first. Locking that table
		// therefore waits for the running ones, and later ones will see the parked workspaces.
		if err := t.Later("LOCK TABLE outbox_hold"); err != nil {
			return err
		}
		err := t.Later("UPDATE counter SET commits = commits + $1, item = item + $1, pull = pull + $1, scheduled = scheduled + $1", numbersSkippedAfterRestore)
		if err != nil {
			return err
		}
		err = t.Later("UPDATE outbox_entry SET unknown = true, verify_attempts = 0 WHERE $1 IN (status, parked_from) AND status IN ($1, $2)",
			outbox.StatusPending, outbox.StatusParked)
		if err != nil {
			return err
		}
		held, err = t.Exec(`
INSERT INTO outbox_hold (workspace, since_ms, reason)
SELECT DISTINCT workspace, $1::bigint, $2 FROM outbox_entry WHERE status NOT IN ($3, $4)
ON CONFLICT (workspace) DO NOTHING`, hold.Since.UnixMilli(), hold.Reason, outbox.StatusParked, outbox.StatusError)
		return err
	})
	return held, err
}
