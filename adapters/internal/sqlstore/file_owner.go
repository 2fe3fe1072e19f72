package sqlstore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// CreateSideFiles creates a file named database + suffix for each suffix, such as "-wal", unless
// that file exists. Each new file has the database's owner, group and mode from the start (STO-2).
// Errors are ignored, because SQLite then creates the files itself.
//
// It is meant for a driver that would otherwise create these files as the current user, with a mode
// from the umask.
func CreateSideFiles(database string, suffixes ...string) {
	if win.Is { // files inherit their permissions from the folder
		return
	}
	for _, suffix := range suffixes {
		path := database + suffix
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		like, err := os.Stat(database)
		switch {
		case err != nil:
		case like.Mode().Perm() == fileMode && !atomicfile.RootFor(like): // the database is private and belongs to this user
			_ = platform.CreateEmpty(path, fileMode)
		default:
			_ = createWithOwner(database, path, like, like.Mode().Perm())
		}
	}
}

// createWithOwner creates an empty file at path with the given mode and with the owner and group of
// like. It returns fs.ErrExist if path exists. It prepares the file under a temporary name, so that
// path never has other permissions.
func createWithOwner(database, path string, like fs.FileInfo, mode fs.FileMode) error {
	temp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(database)+".*.part")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	info, err := temp.Stat()
	if err == nil && !atomicfile.CopyOwner(info, like, temp.Chown) {
		mode = mode&^0o070 | mode&0o007<<3 // the group could not be set, so it gets only what others get
	}
	if err = errors.Join(err, temp.Chmod(mode), temp.Close()); err != nil {
		return err
	}
	return os.Link(temp.Name(), path)
}

// repairOwners fixes the -wal and -shm files if another user's process has created them. They get
// the database's owner and group, and lose any permission that the database lacks (STO-2).
// Permissions are never added, because an attacker could swap in a link, and so make root grant
// access to another file.
func (s *Store) repairOwners() {
	database, err := os.Stat(s.path)
	if err != nil {
		return
	}
	mode := database.Mode().Perm()
	for _, path := range []string{s.path + "-wal", s.path + "-shm"} {
		info, err := os.Lstat(path)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		atomicfile.CopyOwner(info, database, func(uid, gid int) error { return os.Lchown(path, uid, gid) })
		if info.Mode().Perm()&^mode != 0 {
			_ = os.Chmod(path, info.Mode().Perm()&mode) // fails if the file belongs to another user
		}
	}
}
