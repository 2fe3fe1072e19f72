package sqlstore

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
)

// Some commands work on the whole database, which can take minutes. They announce this long work
// with an advisory lock, which the kernel releases if the process dies. While that lock is held,
// other processes keep waiting beyond maxWait (STO-12).

// longWorkCheckDelay is how long a transaction waits before it checks for long work and tells the
// user about it.
const longWorkCheckDelay = time.Second

// beginMaintenance announces to other processes that this one will hold the write lock for a long
// time. The database must be open, because the announcement is a lock on its log file.
func (s *Store) beginMaintenance() (end func()) {
	withdraw := s.announce(platform.Maintenance)
	s.inMaintenance.Store(true)
	return func() {
		s.inMaintenance.Store(false)
		withdraw()
	}
}

// beginLongRead announces that this process is reading the whole database, as a check or backup
// does. Maintenance in another process then keeps waiting for the read instead of timing out. The
// database must be open.
func (s *Store) beginLongRead() (end func()) { return s.announce(platform.LongRead) }

// announce takes the advisory lock for a kind of long work.
func (s *Store) announce(work platform.Work) (withdraw func()) {
	file := platform.LockWork(s.path+"-wal", work)
	return func() {
		if file != nil {
			platform.UnlockWork(file)
		}
	}
}

// Maintained reports whether another process is running maintenance, such as a vacuum or a restore.
func (s *Store) Maintained() bool {
	return !s.inMaintenance.Load() && platform.WorkLocked(s.path+"-wal", platform.Maintenance)
}

// blockedByLongWork reports whether another process has announced a long operation that this one
// has to wait for. An ordinary transaction waits for maintenance, such as a vacuum. A store that is
// itself running maintenance waits for a long read, such as a backup.
func (w *lockWaiter) blockedByLongWork(ctx context.Context) bool {
	if w.store.inMaintenance.Load() {
		return w.blockedBy(ctx, platform.LongRead, "a check or backup")
	}
	return w.blockedByMaintenance(ctx)
}

// blockedByMaintenance reports whether another process is running maintenance.
func (w *lockWaiter) blockedByMaintenance(ctx context.Context) bool {
	return w.blockedBy(ctx, platform.Maintenance, "a vacuum, purge, delete, restore or conversion")
}

// blockedBy reports whether any process has announced the given kind of work. If so, and ctx has no
// deadline, it warns the user once that this process is waiting. name describes the work in that
// warning.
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
