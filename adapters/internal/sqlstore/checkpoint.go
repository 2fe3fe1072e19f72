package sqlstore

import (
	"context"
	"os"
)

// By default, SQLite checkpoints a long write-ahead log inside COMMIT, and also when the last
// connection closes. If a host kills its hook during that time, text counts as delivered although
// nobody will see it. So our connections never checkpoint inside COMMIT, and the store chooses the
// moment itself (STO-11, decision 3).

// While others use the database, the log is checkpointed once it has longLogBytes, of which at
// least longLogPages pages are not yet in the database file.
const (
	longLogBytes = 4 << 20
	longLogPages = 1000
)

// shortLogBytes is the size up to which a log can be checkpointed within milliseconds.
const shortLogBytes = 1 << 20

// Leave replaces Close in a process that has written its output and is about to exit. If no other
// process uses the database, Leave checkpoints the log, so that the database file is complete by
// itself. No other method may be called concurrently or afterward.
//
// A process with Options.KeepLog may be killed during the checkpoint, and its host would then drop
// output that counts as delivered. So it checkpoints only if it has committed nothing and the log
// is short.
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

// afterCommit keeps the log short in a long-running process. It skips the first commit: a
// short-lived process makes only one, and checkpoints in Leave, after its output.
func (s *Store) afterCommit() {
	commits := s.commits.Add(1)
	if commits > 1 && !s.opts.KeepLog {
		s.trimLog(longLogPages)
	}
}

// TrimLog checkpoints and truncates the log if it is long, as far as current readers allow.
func (s *Store) TrimLog() { s.trimLog(0) }

// trimLog is TrimLog, but copies no pages unless at least minNewPages are new. It blocks writers
// only for the final truncation. Errors are ignored, since the next call tries again.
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
