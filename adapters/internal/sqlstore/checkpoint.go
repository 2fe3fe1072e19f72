package sqlstore

import (
	"context"
	"os"
)

// By default, SQLite checkpoints a long write-ahead log inside COMMIT, and also when the last
// connection closes. A hook has already recorded its output as delivered by then. If the host, such
// as Claude Code, killed the hook during the checkpoint, it would drop that output, and nobody
// would see it. So our connections never checkpoint inside COMMIT, and the store chooses the moment
// itself (STO-11, decision 3).

// While other processes use the database, the log is checkpointed only when it is at least
// longLogBytes long, and at least longLogPages of its pages are not yet in the database file.
const (
	longLogBytes = 4 << 20
	longLogPages = 1000
)

// shortLogBytes is the size up to which a log can be checkpointed within milliseconds.
const shortLogBytes = 1 << 20

// Leave replaces Close in a process that has written its output and is about to exit. If no other
// process uses the database, Leave checkpoints the write-ahead log, so that the database file is
// complete by itself. No other method may be called concurrently or afterward.
//
// With Options.KeepLog, Leave checkpoints only if this store has committed nothing and the log is
// short. Such a process is usually a hook. If it were killed during the checkpoint, the program
// that runs it would drop output that is already recorded as delivered.
func (s *Store) Leave() error {
	logBytes := s.logSize()
	if !s.sawDatabase.Load() || logBytes == 0 {
		return nil
	}
	unsafeIfKilled := s.commits.Load() > 0 || logBytes > shortLogBytes
	if s.opts.KeepLog && unsafeIfKilled {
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

// afterCommit runs after each committed write, and keeps the write-ahead log short in a
// long-running process. It does not checkpoint after the first commit, because a short-lived
// process commits only once, and checkpoints in Leave after it has written its output.
func (s *Store) afterCommit() {
	commits := s.commits.Add(1)
	if commits > 1 && !s.opts.KeepLog {
		s.trimLog(longLogPages)
	}
}

// TrimLog checkpoints and truncates the log if it is long, as far as current readers allow.
func (s *Store) TrimLog() { s.trimLog(0) }

// trimLog is like TrimLog, but copies pages from the log only if at least minNewPages of them are
// not yet in the database file. It blocks writers only for the final truncation. Errors are
// ignored, since the next call tries again.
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

// checkpointResult is the row that PRAGMA wal_checkpoint returns.
type checkpointResult struct {
	Busy         int64 // 1 if another connection kept the checkpoint from finishing
	Log          int64 // pages in the log
	Checkpointed int64 `db:"checkpointed"` // of those, the pages that are also in the database file
}

func (c *connection) checkpoint(ctx context.Context, mode string) (row checkpointResult, err error) {
	err = c.raw.GetContext(ctx, &row, "PRAGMA wal_checkpoint("+mode+")")
	return row, err
}
