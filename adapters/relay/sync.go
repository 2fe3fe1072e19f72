package relay

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
)

// syncCommits puts on disk every commit that a reader of the database at path has seen, so that no power cut can undo
// a transaction whose job has run (LIB-8.15). It does the sync that SQLite leaves out unless synchronous is EXTRA:
//
//   - In WAL mode, a commit is an append to the log.
//   - With a rollback journal, a commit truncates the journal, or deletes it from its folder.
//
// It looks at the files rather than the settings, because each connection of each process has its own. It must never
// open the database or its -shm file, since closing either would release all of this process's locks on it. That is
// why it cannot make up for synchronous=OFF, with which SQLite does not sync the database itself.
func syncCommits(path string) error {
	if path == "" { // the database is in memory
		return nil
	}
	if hasLog, err := syncIfExists(path + "-wal"); err != nil || hasLog {
		return err
	}
	if _, err := syncIfExists(path + "-journal"); err != nil {
		return err
	}
	atomicfile.SyncFolder(filepath.Dir(path)) // a journal that exists may be that of the next transaction
	return nil
}

func syncIfExists(path string) (exists bool, _ error) {
	file, err := openForSync(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, newSyncError(err)
	}
	defer file.Close()

	if err := file.Sync(); err != nil {
		return false, newSyncError(err)
	}
	return true, nil
}

// openForSync opens a file that SQLite may delete at any moment.
func openForSync(path string) (*os.File, error) {
	if runtime.GOOS != "windows" {
		return os.Open(path)
	}

	// Windows syncs only a file that is open for writing. Unlike os.OpenFile, a Root lets others delete it meanwhile.
	folder, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	return folder.OpenFile(filepath.Base(path), os.O_WRONLY, 0)
}

func newSyncError(err error) error {
	return &domain.Error{
		Code: domain.IO, Text: "cannot sync the commits of Options.AppDB to disk, so their messages have to wait", Err: err,
		Remedy: "check the disk, and the permissions of that file",
	}
}
