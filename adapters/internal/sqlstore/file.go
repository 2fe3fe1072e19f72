package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// dbFile is the database file that the store has found at its path. Another file may
// replace it at any time, for example a backup. Open connections would continue to use
// the old file, and nobody would find what they store. So each transaction compares the
// files before its start and after its commit (STO-10).
type dbFile struct {
	info      fs.FileInfo
	isTundish atomic.Bool // it is a database of tundish
	inWALMode atomic.Bool // it is in WAL mode
}

// currentFile returns the file at the path, or nil. While a connection has a file open, no
// other file gets its inode number.
func (s *Store) currentFile() *dbFile {
	info, err := os.Stat(s.path)
	gone := errors.Is(err, fs.ErrNotExist) && s.sawDatabase.Load()
	if !s.reportedMissing.Swap(gone) && gone {
		s.opts.warn(warning{Text: fmt.Sprintf("the database %s is gone", win.Quote(s.path)), Remedy: "put it back, or restore a backup"})
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil: // the error is reported when the file is opened
	case s.file == nil || !os.SameFile(s.file.info, info):
		s.file = &dbFile{info: info}
	}
	return s.file
}

// awaitFile waits for a file to come back after the database has disappeared, because
// somebody may be replacing it. It creates no new one. That would hide that the old one
// is missing, and would be lost when the old one comes back.
func (s *Store) awaitFile(ctx context.Context) (exists bool, err error) {
	timeout := time.NewTimer(maxWait)
	defer timeout.Stop()
	tick := time.NewTicker(longDelay)
	defer tick.Stop()
	for {
		if exists, err = s.exists(); err != nil || exists {
			return exists, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false, deadlineError(ctx, "find", s.path)
		case <-timeout.C:
			return false, &domain.Error{
				Code: domain.NotFound, Text: fmt.Sprintf("the database %s was there and is gone", win.Quote(s.path)),
				Remedy: "put it back, restore a backup, or start this program again to make a new one",
			}
		}
	}
}

// replacedError returns the error of a transaction that was committed to a file that is no
// longer at the path.
func (s *Store) replacedError(op string) error {
	return &domain.Error{
		Code: domain.Busy, Text: cannot(op, s.path) + ": another file has taken its place", Remedy: "try again",
	}
}

// closeStale closes connections to a file that is no longer at the path. The log of that
// file may still be there, and SQLite would apply it to the new file. So it is first
// checkpointed into the old file. If the log has changed after the new file came, other
// programs already use it with the new file, and it stays.
func (s *Store) closeStale(ctx context.Context, conns []*connection) {
	if len(conns) == 0 {
		return
	}
	if s.logPredatesFile() {
		_ = conns[0].exec(context.WithoutCancel(ctx), "PRAGMA wal_checkpoint(TRUNCATE)") // as far as its readers allow
	}
	for _, conn := range conns {
		conn.close()
	}
}

// logPredatesFile reports whether the log was last changed before the file at the path came
// there.
func (s *Store) logPredatesFile() bool {
	log, err := os.Stat(s.path + "-wal")
	if err != nil {
		return false
	}
	info, err := os.Stat(s.path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	at, ok := platform.ChangedAt(info)
	return ok && !log.ModTime().After(at)
}

// closeReplaced closes the idle connections to other files than now.
func (s *Store) closeReplaced(ctx context.Context, current *dbFile) {
	s.mu.Lock()
	var old []*connection
	s.idle = slices.DeleteFunc(s.idle, func(conn *connection) bool {
		if conn.file != current {
			old = append(old, conn)
		}
		return conn.file != current
	})
	s.mu.Unlock()
	s.closeStale(ctx, old)
}
