package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

// People delete the -wal and -shm files as if they were stale locks. Open connections then keep the deleted log,
// while new processes start another, and the commits of one side are lost. So each transaction checks that both
// files are still at their paths, before it begins and after its commit (STO-10.6).
//
// SQLite itself deletes them only when the last connection of all processes closes. While one of the store's
// connections holds the log, any change of these files is therefore somebody else's doing.

// heldLog identifies the write-ahead log and its index, which the store's connections to one file share.
type heldLog struct {
	wasDeleted   atomic.Bool // see isLogDeleted; never reset
	wasAbandoned atomic.Bool // a connection was closed without a checkpoint of the deleted log

	// matchesAt is a modification time that the database had while this log certainly belonged to it, in Unix nanoseconds.
	matchesAt atomic.Int64

	mu      sync.Mutex // guards the fields below
	holders int        // the connections that have the log open
	files   []sideFile // the log and its index; nil without holders, or if the system does not identify files
	file    *os.File   // the log itself, or nil; its change time says when it was deleted
}

// sideFile is a file beside the database. Its inode number is not reused while a connection has it open.
type sideFile struct {
	path  string
	inode uint64 // 0 if the file was gone at the first look
}

// hold counts a connection that has the log of the database open. The first one identifies the log.
func (l *heldLog) hold(database string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holders++; l.holders > 1 {
		return
	}

	for _, path := range []string{database + "-wal", database + "-shm"} {
		inode, err := platform.Inode(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return
		}
		l.files = append(l.files, sideFile{path, inode})
	}
	l.file, _ = os.Open(database + "-wal") // SQLite holds no lock on a log, so closing this drops none
}

// release ends a hold. It must come before the connection closes, which may delete the log.
func (l *heldLog) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holders--; l.holders > 0 {
		return
	}

	if l.file != nil {
		_ = l.file.Close()
	}
	l.files, l.file = nil, nil
}

// hasLeftItsPath reports whether the log or its index is no longer at its path.
func (l *heldLog) hasLeftItsPath() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, side := range l.files {
		inode, err := platform.Inode(side.path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return true
		case err != nil || inode == side.inode:
		case l.isAt(side.path): // on FAT and exFAT, macOS gives a file a new number with its first byte
			l.files[i].inode = inode
		default:
			return true
		}
	}
	return false
}

// isAt reports whether the open log is the file at path. The caller holds l.mu.
func (l *heldLog) isAt(path string) bool {
	if l.file == nil {
		return false
	}
	held, err := l.file.Stat()
	if err != nil {
		return false
	}
	found, err := os.Stat(path)
	return err == nil && os.SameFile(held, found)
}

// removalTime is how long it may take to remove or move all files of a database, in any order.
const removalTime = 20 * time.Millisecond

// fileClockTick is the longest step of the clock from which Linux takes the times of files.
const fileClockTick = 10 * time.Millisecond

// isLogDeleted reports whether the log or its index has left its path while a connection held it, and the database
// has stayed. If the database has gone too, the store waits for it or follows its replacement (STO-10.1).
func (f *dbFile) isLogDeleted() bool {
	if f.log.wasDeleted.Load() {
		return true
	}
	modifiedAt := f.modifiedAt.Load() // it must have been observed before the log is
	if !f.log.hasLeftItsPath() {
		f.log.matchesAt.Store(modifiedAt)
		return false
	}

	if f.statIfPresent() != nil {
		time.Sleep(removalTime) // nothing says whether the database is next
		if f.statIfPresent() != nil && f.log.hasLeftItsPath() {
			f.log.wasDeleted.Store(true)
		}
	}
	return f.log.wasDeleted.Load()
}

// statIfPresent describes the file as it is now, or returns nil if it is no longer at its path.
func (f *dbFile) statIfPresent() fs.FileInfo {
	info, err := os.Stat(f.path)
	if err != nil || !os.SameFile(info, f.info) {
		return nil
	}
	return info
}

// changeTime returns when a file last changed, in Unix nanoseconds. It prefers the ctime, which "cp -p" cannot set back.
func changeTime(info fs.FileInfo) int64 {
	if at, ok := platform.ChangedAt(info); ok {
		return at.UnixNano()
	}
	return info.ModTime().UnixNano()
}

// canBeSavedTo reports whether a checkpoint of the deleted log cannot damage the database. That is so if the log is
// empty, or if nobody has written the database since the deletion, for example by copying a backup over it.
func (l *heldLog) canBeSavedTo(database fs.FileInfo) bool {
	if database.ModTime().UnixNano() == l.matchesAt.Load() { // its change time would also count a chmod as a write
		return true
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return false
	}
	log, err := l.file.Stat()
	if err != nil {
		return false
	}

	// The deletion has set the log's change time, unless a later commit has set both of its times.
	deletedAt := changeTime(log)
	isDeletionTime := deletedAt > log.ModTime().UnixNano()
	return log.Size() == 0 || isDeletionTime && changeTime(database) < deletedAt
}

// notePartialSave records that the last write to the database came from its deleted log, so that the connection that
// has kept the checkpoint from finishing will still save the rest. Other processes learn it from the log's change time.
func (f *dbFile) notePartialSave() {
	database := f.statIfPresent()
	if database == nil {
		return
	}
	f.log.matchesAt.Store(database.ModTime().UnixNano())

	time.Sleep(fileClockTick) // equal times would prove no order
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	if f.log.file == nil {
		return
	}
	if log, err := f.log.file.Stat(); err == nil {
		_ = f.log.file.Chmod(log.Mode()) // it changes only the change time
	}
}

// checkLog returns an error if the log of file was deleted. It then closes the idle connections, which saves what
// is in that log if it can.
func (s *Store) checkLog(file *dbFile) error {
	if file == nil || !file.isLogDeleted() {
		return nil
	}
	s.closeIdle()
	return s.newDeletedLogError(file)
}

// checkLogAfterCommit returns an error if conn has committed to a log that was deleted. A checkpoint may still save
// that commit, so the error wraps [storage.ErrUnknown], and its remedy ends with ifUnknown. conn is not reused.
func (s *Store) checkLogAfterCommit(conn *connection, ifUnknown string) error {
	if s.checkLog(conn.file) == nil {
		return nil
	}
	conn.broken = true
	failure := s.newDeletedLogError(conn.file)
	failure.Code, failure.Err = domain.IO, storage.ErrUnknown
	failure.Remedy += "; " + ifUnknown
	return failure
}

func (s *Store) newDeletedLogError(file *dbFile) *domain.Error {
	text := fmt.Sprintf("the -wal or -shm file of the database %s was deleted while this program used it", win.Quote(s.path))
	if file.log.wasAbandoned.Load() {
		text += ", so the changes shortly before that may be lost"
	}
	return &domain.Error{
		Code: domain.Unsupported, Text: text,
		Remedy: "start this program again, and leave those files alone, because they are part of the database",
	}
}

// prepareToClose decides what becomes of a deleted log when conn closes (STO-10.7). SQLite's last connection
// checkpoints its own log, and then deletes whichever log is at the path. That is right only if nobody has
// committed to a new one, or replaced the database's content. The caller must call done after closing conn, and must
// leave conn open after an error.
//
//nolint:contextcheck,nolintlint // no caller's deadline may keep a closing connection from saving its log; contextcheck reads this itself
func (c *connection) prepareToClose() (done func(), err error) {
	nothing := func() {}
	if c.file == nil || !c.file.isLogDeleted() {
		return nothing, nil
	}
	database := c.file.statIfPresent()
	if database == nil {
		return nothing, nil // SQLite leaves the logs alone if its file has moved
	}

	newLog, err := os.Stat(c.file.path + "-wal")
	switch {
	case !c.file.log.canBeSavedTo(database):
	case errors.Is(err, fs.ErrNotExist):
		// The log is saved at once, since this connection may not be the last.
		if result, err := c.checkpoint(context.Background(), "TRUNCATE"); err == nil && result.Checkpointed > 0 {
			c.file.notePartialSave() // a complete checkpoint empties the log, and reports no frames
		}
		return nothing, nil
	case err == nil && newLog.Size() == 0:
		// Others have only read since then. They may have cached pages, so only the last connection may checkpoint.
		return func() { c.file.noteIfNotLast(newLog) }, nil
	}

	c.file.log.wasAbandoned.Store(true)
	return preventCheckpoint(c.file.path)
}

// noteIfNotLast records that the deleted log was not saved, if the store's connections have closed and newLog is
// still there. The last connection of all processes would have deleted it after its checkpoint.
func (f *dbFile) noteIfNotLast(newLog fs.FileInfo) {
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	if f.log.holders > 0 {
		return
	}
	if now, err := os.Stat(f.path + "-wal"); err == nil && os.SameFile(now, newLog) {
		f.log.wasAbandoned.Store(true)
	}
}

// preventCheckpoint keeps connections that close from touching the database and its log, until done is called.
func preventCheckpoint(database string) (done func(), err error) {
	file, err := os.Open(database)
	if err != nil {
		return nil, err
	}
	if err := platform.ShareDatabase(file); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return func() { _ = file.Close() }, nil
}
