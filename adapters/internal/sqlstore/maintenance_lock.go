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
	s.maintains.Store(true)
	return func() {
		s.maintains.Store(false)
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
	return !s.maintains.Load() && platform.WorkLocked(s.path+"-wal", platform.Maintenance)
}

// blockedByWork reports whether another process has the lock because of long work: because
// of maintenance, or of reading if this process does maintenance itself.
func (p *lockWait) blockedByWork(ctx context.Context) bool {
	if p.store.maintains.Load() {
		return p.waitsFor(ctx, platform.LongRead, "a check or backup")
	}
	return p.maintained(ctx)
}

// maintained reports whether another process does maintenance.
func (p *lockWait) maintained(ctx context.Context) bool {
	return p.waitsFor(ctx, platform.Maintenance, "a vacuum, purge, delete or restore")
}

// waitsFor reports whether another process does some work. A transaction without a
// deadline reports once that it waits.
func (p *lockWait) waitsFor(ctx context.Context, work platform.Work, name string) bool {
	if !platform.WorkLocked(p.store.path+"-wal", work) {
		return false
	}
	if _, hurried := ctx.Deadline(); !hurried && !p.told {
		p.told = true
		p.store.opts.warn(warning{Text: "waiting until " + name + " of the database has ended"})
	}
	return true
}
