package sqlstore

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
)

// Some commands work on the whole database, which can take minutes. They hold an advisory
// lock, which the kernel drops if the process dies. Those who need the database wait as
// long as the lock is held (STO-12).

// maintenanceNotice is how long a transaction waits before it checks for maintenance
// and reports it.
const maintenanceNotice = time.Second

// beginMaintenance tells other processes that the write lock will be held for long. The
// database must be open, because the lock is on its log file.
func (s *Store) beginMaintenance() (end func()) {
	file := platform.LockWork(s.path+"-wal", platform.Maintenance)
	s.inMaintenance.Store(true)
	return func() {
		s.inMaintenance.Store(false)
		if file != nil {
			_ = file.Close()
		}
	}
}

// beginLongRead tells maintenance that this process reads the whole database. The
// database must be open.
func (s *Store) beginLongRead() (end func()) {
	file := platform.LockWork(s.path+"-wal", platform.LongRead)
	return func() {
		if file != nil {
			_ = file.Close()
		}
	}
}

// Maintained reports whether another process does maintenance.
func (s *Store) Maintained() bool {
	return !s.inMaintenance.Load() && platform.WorkLocked(s.path+"-wal", platform.Maintenance)
}

// blockedByLongWork reports whether another process has the lock because of long work: because
// of maintenance, or of reading if this process does maintenance itself.
func (w *lockWaiter) blockedByLongWork(ctx context.Context) bool {
	if w.store.inMaintenance.Load() {
		return w.blockedBy(ctx, platform.LongRead, "a check or backup")
	}
	return w.blockedByMaintenance(ctx)
}

// blockedByMaintenance reports whether another process does maintenance.
func (w *lockWaiter) blockedByMaintenance(ctx context.Context) bool {
	return w.blockedBy(ctx, platform.Maintenance, "a vacuum, purge, delete or restore")
}

// blockedBy reports whether another process does some work. A transaction without a
// deadline reports once that it waits.
func (w *lockWaiter) blockedBy(ctx context.Context, work platform.Work, name string) bool {
	if !platform.WorkLocked(w.store.path+"-wal", work) {
		return false
	}
	if _, hasDeadline := ctx.Deadline(); !hasDeadline && !w.reported {
		w.reported = true
		w.store.opts.warn(warning{Text: "waiting until " + name + " of the database has ended"})
	}
	return true
}
