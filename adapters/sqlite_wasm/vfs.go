package sqlitewasm

import (
	"errors"
	"hash/fnv"
	"os"
	"strconv"

	"github.com/ncruces/go-sqlite3/vfs"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// storeVFS is the driver's default VFS, SQLite's layer for file access, with four changes:
//   - The log is a logFile.
//   - A database that is opened with readonly_shm is a readOnlyFile.
//   - The -wal, -shm and -journal files get the database's owner and mode, as with the C library.
//     The driver would create them for the current user, at first with a mode from the umask.
//   - Temporary files are created in tempFolder, unless that is empty.
type storeVFS struct {
	vfs.VFSFilename
	tempFolder string
}

// registerVFS registers a storeVFS with the driver, and returns its name. It may be called more than
// once. Each tempFolder needs its own, because SQLite does not say for which database it opens a
// temporary file.
func registerVFS(tempFolder string) (name string) {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(tempFolder))
	name = "tundish-" + strconv.FormatUint(hash.Sum64(), 16)
	if system, ok := vfs.Find("").(vfs.VFSFilename); ok {
		vfs.Register(name, storeVFS{system, tempFolder})
	}
	return name
}

// OpenFilename implements [vfs.VFSFilename]. It creates the -shm file together with the log, which
// SQLite opens first.
func (f storeVFS) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	switch {
	case name == nil && f.tempFolder != "":
		file, err := createTempFile(f.tempFolder)
		return file, flags, err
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
		file, err = f.withOwnIndex(file, flags)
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

func (f storeVFS) withOwnIndex(file vfs.File, flags vfs.OpenFlag) (vfs.File, error) {
	index, err := os.CreateTemp(f.tempFolder, "tundish-*-shm")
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
