package service

import (
	"context"
	"io/fs"
	"os"
	"sync/atomic"

	"github.com/tundish-go/tundish/internal/lib/watch"
	"github.com/tundish-go/tundish/ports/storage"
)

// Store is what the programs need from a database.
type Store interface {
	storage.Store
	storage.Outbox
	// Leave is Close for a process that ends, after its output was written. No other
	// call may follow.
	Leave() error
	// TrimLog shortens a long write-ahead log, as far as no process reads from it.
	TrimLog()
	// Maintained reports whether another process vacuums, purges, deletes or restores.
	Maintained() bool
}

// database is the one open store of a process. It implements [storage.Watched].
type database struct {
	Store
	options  Options
	isServer bool
	file     fs.FileInfo // for which Store was opened; nil for none

	sharedInUse atomic.Bool   // a wait uses notified
	shared      storage.Watch // the one watch that gets notifications of the system; nil before the first wait
}

// openCurrent opens the store, unless it is open for the file that is at the path now. An open
// file keeps its inode, so a new one has another.
func (d *database) openCurrent(ctx context.Context) (opened bool, err error) {
	file, _ := os.Stat(d.options.Database) // the store reports what is wrong with the path
	if d.Store != nil && (file == nil && d.file == nil || os.SameFile(file, d.file)) {
		return false, nil
	}
	store, err := d.options.Open(ctx)
	if err != nil {
		return false, err
	}
	if d.Store != nil {
		if err := d.Close(); err != nil {
			d.options.Note("the database could not be closed cleanly: %v", err)
		}
	}
	d.Store, d.file = store, file
	return true, nil
}

// Watch uses the system's notifications for one wait at a time, because a user has only
// few of them. Further waits watch the times of the files.
func (d *database) Watch() storage.Watch {
	if server, ok := d.Store.(storage.Operated); ok {
		return watch.NewCount(server.Commits)
	}
	if d.sharedInUse.Swap(true) {
		return watch.NewPoll(d.options.Database)
	}
	switch notified := d.shared.(type) {
	case nil:
		d.shared = d.newWatch()
	case *watch.Watch:
		notified.Restart()
	}
	return sharedWatch{d.shared, &d.sharedInUse}
}

func (d *database) newWatch() storage.Watch {
	if d.options.Mode == Waker {
		return watch.NewSleepingPoll(d.options.Database)
	}
	return watch.New(d.options.Database, func(err error) {
		d.options.Note("the system does not report changes of files, so tundish looks twice a second: %v", err)
	})
}

// sharedWatch is a watch that stays open after its wait. On macOS it holds the files of the
// database, and closing them would release the store's locks.
type sharedWatch struct {
	storage.Watch
	inUse *atomic.Bool
}

func (l sharedWatch) Close() error {
	l.inUse.Store(false)
	return nil
}

// Leave closes the watch after the store: see loan.
func (d *database) Leave() error {
	err := d.Store.Leave()
	if d.shared != nil {
		_ = d.shared.Close()
	}
	return err
}
