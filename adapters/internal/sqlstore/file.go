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
	info   fs.FileInfo
	ours   atomic.Bool // it is a database of tundish
	logged atomic.Bool // it is in WAL mode
}

// current returns the file at the path, or nil. While a connection has a file open, no
// other file gets its inode number.
func (s *Store) current() *dbFile {
	info, err := os.Stat(s.path)
	gone := errors.Is(err, fs.ErrNotExist) && s.served.Load()
	if !s.missing.Swap(gone) && gone {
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
func (s *Store) awaitFile(ctx context.Context) (there bool, err error) {
	enough := time.NewTimer(maxWait)
	defer enough.Stop()
	tick := time.NewTicker(longNap)
	defer tick.Stop()
	for {
		if there, err = s.exists(); err != nil || there {
			return there, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false, ended(ctx, "find", s.path)
		case <-enough.C:
			return false, &domain.Error{
				Code: domain.NotFound, Text: fmt.Sprintf("the database %s was there and is gone", win.Quote(s.path)),
				Remedy: "put it back, restore a backup, or start this program again to make a new one",
			}
		}
	}
}

// replaced returns the error of a transaction that was committed to a file that is no
// longer at the path.
func (s *Store) replaced(op string) error {
	return &domain.Error{
		Code: domain.Busy, Text: cannot(op, s.path) + ": another file has taken its place", Remedy: "try again",
	}
}

// closeOld closes connections to a file that is no longer at the path. The log of that
// file may still be there, and SQLite would apply it to the new file. So it is first
// checkpointed into the old file. If the log has changed after the new file came, other
// programs already use it with the new file, and it stays.
func (s *Store) closeOld(ctx context.Context, sessions []*session) {
	if len(sessions) == 0 {
		return
	}
	if s.logIsOld() {
		_ = sessions[0].exec(context.WithoutCancel(ctx), "PRAGMA wal_checkpoint(TRUNCATE)") // as far as its readers allow
	}
	for _, sess := range sessions {
		sess.close()
	}
}

// logIsOld reports whether the log was last changed before the file at the path came
// there.
func (s *Store) logIsOld() bool {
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
func (s *Store) closeReplaced(ctx context.Context, now *dbFile) {
	s.mu.Lock()
	var old []*session
	s.idle = slices.DeleteFunc(s.idle, func(sess *session) bool {
		if sess.file != now {
			old = append(old, sess)
		}
		return sess.file != now
	})
	s.mu.Unlock()
	s.closeOld(ctx, old)
}
