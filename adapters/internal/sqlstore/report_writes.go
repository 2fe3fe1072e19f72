package sqlstore

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
)

// A commit becomes visible only when the log is synced, some time after the write. So each write is
// reported several times, after pauses that triple between these bounds. Writes during those pauses
// count as one, which limits the cost of a busy database.
const (
	firstReportPause = time.Millisecond
	lastReportPause  = 27 * time.Millisecond
)

// newLogInterval is how soon reportWrites finds a log that was created or replaced.
const newLogInterval = 2 * time.Second

// reportWrites calls report soon after any process has written to the log, until ctx ends. It may miss
// writes, and returns early if the system cannot report them, so the caller must poll as well. Of
// concurrent calls only one reports, and another takes over when that ends (LIB-2.11).
func (s *Store) reportWrites(ctx context.Context, report func()) {
	if !platform.CanAwaitWrites() {
		return
	}
	select {
	case s.reporterSlot <- struct{}{}:
		defer func() { <-s.reporterSlot }()
	case <-ctx.Done():
		return
	}
	alarm, err := platform.NewWriteAlarm(s.path + "-wal")
	if err != nil {
		return
	}
	defer alarm.Close()

	for ctx.Err() == nil {
		switch err := alarm.Wait(ctx, newLogInterval); {
		case err == nil:
			reportRepeatedly(ctx, report)
		case !errors.Is(err, os.ErrDeadlineExceeded):
			return
		}
	}
}

func reportRepeatedly(ctx context.Context, report func()) {
	for pause := firstReportPause; pause <= lastReportPause; pause *= 3 {
		select {
		case <-time.After(pause):
			report()
		case <-ctx.Done():
			return
		}
	}
}
