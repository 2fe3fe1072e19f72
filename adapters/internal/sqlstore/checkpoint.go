package sqlstore

import (
	"context"
	"os"
)

// SQLite normally checkpoints the write-ahead log inside COMMIT when the log is long,
// and when the last connection closes. If a host kills its hook at that moment, text
// counts as delivered that nobody will see. So our connections never checkpoint inside
// COMMIT, and the store decides when to do it (STO-11, decision 3).

// longLogBytes is the size of the log in bytes from which it is checkpointed while others
// work. longLogPages is how many of its pages must be new for that.
const (
	longLogBytes = 4 << 20
	longLogPages = 1000
)

// shortLogBytes is the size in bytes of a log that can be checkpointed within milliseconds.
const shortLogBytes = 1 << 20

// Leave is Close for a process that has given its answer and exits right after it. If
// no other process uses the database, it checkpoints the log, so that the file is
// complete without it. A store with Options.KeepLog does that only if it has changed
// nothing and the log is short, so that no text is lost if the process is killed
// meanwhile. No other call may run at the same time or later.
func (s *Store) Leave() error {
	logBytes := s.logSize()
	if !s.sawDatabase.Load() || logBytes == 0 || s.opts.KeepLog && (s.commits.Load() > 0 || logBytes > shortLogBytes) {
		return nil
	}
	s.trimLog(longLogPages)
	return s.Close()
}

func (s *Store) logSize() int64 {
	info, err := os.Stat(s.path + "-wal")
	if err != nil {
		return 0
	}
	return info.Size()
}

// afterCommit keeps the log of a long process short. It ignores the first commit, because
// a short process has only one, and checkpoints after its answer, in Leave.
func (s *Store) afterCommit() {
	if s.commits.Add(1) > 1 && !s.opts.KeepLog {
		s.trimLog(longLogPages)
	}
}

// TrimLog checkpoints a long log and truncates it, as far as its readers allow.
func (s *Store) TrimLog() { s.trimLog(0) }

// trimLog does nothing if fewer than least pages are new. Writers do not wait for most
// of its work. If it fails, the next call tries again.
func (s *Store) trimLog(minNewPages int64) {
	if s.logSize() < longLogBytes {
		return
	}
	ctx := context.Background()
	conn, err := s.acquire(ctx)
	if err != nil {
		return
	}
	defer s.putBack(conn)
	row, err := conn.checkpoint(ctx, "NOOP")
	if err == nil && row.Log-row.Checkpointed >= minNewPages {
		row, err = conn.checkpoint(ctx, "PASSIVE")
	}
	if err == nil && row.Log == row.Checkpointed {
		_, _ = conn.checkpoint(ctx, "TRUNCATE")
	}
}

// checkpointResult is the result of a checkpoint.
type checkpointResult struct {
	Busy         int64
	Log          int64 // pages in the log
	Checkpointed int64 `db:"checkpointed"` // of them, those that are in the file too
}

func (c *connection) checkpoint(ctx context.Context, mode string) (row checkpointResult, err error) {
	err = c.raw.GetContext(ctx, &row, "PRAGMA wal_checkpoint("+mode+")")
	return row, err
}
