package sqlitewasm

import (
	"errors"
	"os"

	"github.com/ncruces/go-sqlite3/vfs"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// vfsName is the name under which storeVFS is registered with SQLite.
const vfsName = "tundish"

// storeVFS is the driver's default VFS, SQLite's layer for file access, with three changes:
//   - The log is a logFile.
//   - A database that is opened with readonly_shm is a readOnlyFile.
//   - The -wal, -shm and -journal files get the database's owner and mode, as with the C library.
//     The driver would create them for the current user, at first with a mode from the umask.
type storeVFS struct{ vfs.VFSFilename }

// registerVFS registers storeVFS with the driver. It may be called more than once.
func registerVFS() {
	if system, ok := vfs.Find("").(vfs.VFSFilename); ok {
		vfs.Register(vfsName, storeVFS{system})
	}
}

// OpenFilename implements [vfs.VFSFilename]. It creates the -shm file together with the log, which
// SQLite opens first.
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

// readOnlyFile is a database file that is only read. It keeps the log's index in a private
// temporary file, because the driver ignores readonly_shm and would write to the shared index.
type readOnlyFile struct {
	vfs.File
	index vfs.SharedMemory
	path  string // the temporary file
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

// logFile is a write-ahead log that skips one of the two syncs of a new log.
type logFile struct{ vfs.File }

// logHeaderBytes is the size of a log without frames.
const logHeaderBytes = 32

// Sync implements [vfs.File]. It skips the sync if the log contains only its header. SQLite syncs
// the header of a new log separately, so that a crash cannot leave the new header in front of an
// older log's frames. A file with only a header has no such frames, so the sync of the first commit
// is enough (decision 3).
func (l logFile) Sync(flags vfs.SyncFlag) error {
	if size, err := l.Size(); err == nil && size == logHeaderBytes {
		return nil
	}
	return l.File.Sync(flags)
}

// Truncate implements [vfs.File]. It syncs an emptied log, so that old frames cannot reappear
// behind a new header.
func (l logFile) Truncate(size int64) error {
	err := l.File.Truncate(size)
	if err == nil && size == 0 {
		err = l.File.Sync(vfs.SYNC_FULL)
	}
	return err
}
