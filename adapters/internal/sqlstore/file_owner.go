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

// CreateSideFiles creates the missing files that SQLite will use next to a database, such as
// its log. They get the owner, the group and the mode of the database from the start
// (STO-2). If that fails, SQLite creates them.
//
// It is for a driver that would create them with its own owner and with the mode of the
// umask.
func CreateSideFiles(database string, suffixes ...string) {
	if win.Is { // files inherit their rights from the folder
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
		case like.Mode().Perm() == fileMode && !atomicfile.RootFor(like): // private, and this user's
			_ = platform.CreateEmpty(path, fileMode)
		default:
			_ = createWithOwner(database, path, like, like.Mode().Perm())
		}
	}
}

// createWithOwner creates an empty file with a mode and with the owner and group of another
// one. It returns fs.ErrExist if path exists. The file gets its name last, so that it
// never has another mode under this name.
func createWithOwner(database, path string, like fs.FileInfo, mode fs.FileMode) error {
	temp, err := os.CreateTemp(filepath.Dir(path), filepath.Base(database)+".*.part")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	info, err := temp.Stat()
	if err == nil && !atomicfile.CopyOwner(info, like, temp.Chown) {
		mode = mode&^0o070 | mode&0o007<<3 // a different group gets only the rights of all others
	}
	if err = errors.Join(err, temp.Chmod(mode), temp.Close()); err != nil {
		return err
	}
	return os.Link(temp.Name(), path)
}

// repairOwners changes files next to the database that another user's process has
// created. They get the owner and group of the database, and lose rights that its mode
// does not allow (STO-2). They never get more rights: as root, that could change a file
// behind a link.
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
