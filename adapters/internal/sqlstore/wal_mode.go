package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/domain"
)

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
