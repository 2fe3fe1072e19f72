package sqlitewasm

import (
	"errors"
	"os"

	"github.com/ncruces/go-sqlite3/vfs"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// vfsName is the name of files in SQLite.
const vfsName = "tundish"

// storeVFS is the driver's file access with three changes. The log is a logFile. A database with
// readonly_shm is a readerFile. And the log, the lock file and the journal get the owner and the
// mode of the database, as with SQLite in C: the driver would create them for the user of this
// process, and with the mode of the umask at first.
type storeVFS struct{ vfs.VFSFilename }

// registerVFS registers files with the driver. It can be called more than once.
func registerVFS() {
	if system, ok := vfs.Find("").(vfs.VFSFilename); ok {
		vfs.Register(vfsName, storeVFS{system})
	}
}

// OpenFilename implements [vfs.VFSFilename]. SQLite opens the log before the lock file.
func (f storeVFS) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	switch {
	case flags&vfs.OPEN_CREATE == 0:
	case flags&vfs.OPEN_WAL != 0:
		sqlstore.CreateSideFiles(name.Database(), "-wal", "-shm")
	case flags&vfs.OPEN_MAIN_JOURNAL != 0:
		sqlstore.CreateSideFiles(name.Database(), "-journal")
	}
	file, out, err := f.VFSFilename.OpenFilename(name, flags)
	if err == nil && flags&vfs.OPEN_WAL != 0 {
		file = logFile{file}
	}
	if err == nil && flags&vfs.OPEN_MAIN_DB != 0 && name.URIParameter("readonly_shm") != "" {
		file, err = withOwnIndex(file, flags)
	}
	return file, out, err
}

// readOnlyFile is a database that is only read. The index of its log is in a temporary file,
// because the driver ignores readonly_shm, and would write to the shared one.
type readOnlyFile struct {
	vfs.File
	index vfs.SharedMemory
	path  string // of the index
}

func withOwnIndex(file vfs.File, flags vfs.OpenFlag) (vfs.File, error) {
	index, err := os.CreateTemp("", "tundish-*-shm")
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return readOnlyFile{file, vfs.NewSharedMemory(index.Name(), flags), index.Name()}, index.Close()
}

// SharedMemory implements [vfs.FileSharedMemory].
func (r readOnlyFile) SharedMemory() vfs.SharedMemory { return r.index }

// Close implements [vfs.File].
func (r readOnlyFile) Close() error {
	return errors.Join(r.index.Close(), os.Remove(r.path), r.File.Close())
}

// logFile is a write-ahead log that is synced once where SQLite syncs it twice.
type logFile struct{ vfs.File }

// logHeaderBytes is the size of a log without frames.
const logHeaderBytes = 32

// Sync implements [vfs.File]. SQLite syncs the header of a new log by itself, so that it
// never stands above frames of an older log. Where there is nothing but the header, the
// sync of the first frames is enough (decision 3).
func (l logFile) Sync(flags vfs.SyncFlag) error {
	if size, err := l.Size(); err == nil && size == logHeaderBytes {
		return nil
	}
	return l.File.Sync(flags)
}

// Truncate implements [vfs.File]. An emptied log is synced, so that no older frame can come
// back under a new header.
func (l logFile) Truncate(size int64) error {
	err := l.File.Truncate(size)
	if err == nil && size == 0 {
		err = l.File.Sync(vfs.SYNC_FULL)
	}
	return err
}
