package sqlstore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// New folders and files are accessible only to their owner, because payloads are private (STO-2).
const (
	folderMode fs.FileMode = 0o700
	fileMode   fs.FileMode = 0o600
)

// exists reports whether there is a non-empty file at the path. An empty file counts as a database
// that has yet to be created. It returns an error if the path can never be a database (STO-5).
//
// It does not open the file. Only SQLite may do that, because closing any descriptor of a file
// releases all POSIX locks that this process holds on it.
func (s *Store) exists() (bool, error) {
	info, err := os.Stat(s.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil:
		return false, systemError("open", s.path, err)
	case info.IsDir():
		return false, s.foreignError("is a folder")
	case !info.Mode().IsRegular():
		return false, s.foreignError("is not a regular file")
	case info.Size() == 1: // the C library would treat it as empty and overwrite it
		return false, s.foreignError("is not an SQLite database")
	case info.Size() == 0:
		if _, err := os.Readlink(s.path); err == nil { // a link that appeared after Open
			return false, s.foreignError("has become a link to an empty file")
		}
	}
	return info.Size() > 0, s.checkPlace()
}

// checkPlace rejects network file systems, where locks and shared memory do not work. It warns
// about file systems where they may not work, and makes the store read-only where only reading is
// safe (STO-5).
func (s *Store) checkPlace() error {
	switch kind, suits := fileSystemOf(nearestExisting(filepath.Dir(s.path))); {
	case suits == fsUnsuitable && s.isBackup:
		s.readOnly.Store(s.newNetworkError(kind))
	case suits == fsUnsuitable:
		return s.newNetworkError(kind)
	case atomicfile.Mounted(s.path):
		s.readOnly.Store(s.newMountedError())
	case suits == fsLockless && !s.opts.ContainerOnly:
		s.readOnly.Store(s.newLocklessError(kind))
	case suits == fsDoubtful && !s.warnedOfFileSystem.Swap(true):
		text := fmt.Sprintf("%s is on a shared file system (%s)", win.Quote(s.path), kind)
		s.opts.warn(warning{Shared: true, Text: text, Remedy: "use the database from one machine only, and count a container and its host as two"})
	}
	return nil
}

func (s *Store) newNetworkError(kind string) *domain.Error {
	return &domain.Error{
		Code: domain.Unsupported, Remedy: remedyFor(domain.Unsupported, s.path),
		Text: fmt.Sprintf("%s is on a network file system (%s), which cannot hold the database", win.Quote(s.path), kind),
	}
}

// nearestExisting returns path, or the nearest folder above it that exists.
func nearestExisting(path string) string {
	for {
		above := filepath.Dir(path)
		if _, err := os.Stat(path); above == path || !errors.Is(err, fs.ErrNotExist) {
			return path
		}
		path = above
	}
}

// createFile creates the folder and an empty database file, if they are missing.
func (s *Store) createFile() error {
	if err := cmp.Or(s.checkPlace(), s.checkWritable()); err != nil {
		return err
	}
	folder := filepath.Dir(s.path)
	if err := makeFolder(folder); err != nil {
		return systemError("make the folder of", s.path, err)
	}

	// In another user's folder, root creates the file for that user.
	info, err := os.Stat(folder)
	if err == nil && atomicfile.RootFor(info) {
		if err := createWithOwner(s.path, s.path, info, fileMode); err == nil {
			return nil
		}
	}
	if err := platform.CreateEmpty(s.path, fileMode); err != nil && !errors.Is(err, fs.ErrExist) {
		return systemError("create", s.path, err)
	}
	return nil
}

// makeFolder creates a folder and any missing parents. It tries to sync the parent of each new
// folder, because the folder could otherwise vanish in a power failure. SQLite does that only for
// files.
func makeFolder(path string) error {
	if _, err := os.Stat(path); err == nil || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	above := filepath.Dir(path)
	if err := makeFolder(above); err != nil {
		return err
	}
	err := os.Mkdir(path, folderMode)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err == nil {
		chownToParentOwner(path, above)
	}
	atomicfile.SyncFolder(above)
	return nil
}

// chownToParentOwner gives a folder that root has just created to the owner of its parent, above
// (STO-2). It does nothing if the folder has been replaced by a link meanwhile.
func chownToParentOwner(path, above string) {
	like, err := os.Stat(above)
	if err != nil || !atomicfile.RootFor(like) {
		return
	}
	made, err := os.Lstat(path)
	if err != nil || !made.IsDir() {
		return
	}
	folder, err := os.Open(path)
	if err != nil {
		return
	}
	defer folder.Close()
	if info, err := folder.Stat(); err == nil && os.SameFile(made, info) {
		atomicfile.CopyOwner(info, like, folder.Chown)
	}
}

// suitability says whether a file system can hold a database.
type suitability uint8

const (
	fsSuitable   suitability = iota
	fsUnknown                // a program provides it through FUSE, and may or may not pass locks on
	fsDoubtful               // locks may not work between the machines that share it
	fsLockless               // a container or virtual machine shares it with its host, but locks are not shared
	fsUnsuitable             // a network file system
)

// fileSystemOf returns the name and the suitability of a folder's file system.
func fileSystemOf(folder string) (kind string, suits suitability) {
	kind = platform.FileSystem(folder)
	return kind, classifyFS(kind, func() bool { return platform.IsOnRootMount(folder) })
}

// classifyFS returns the suitability of a file system, by the name from [platform.FileSystem]. It calls
// isRootMount only for virtiofs, which is also the private disk of some sandboxes.
func classifyFS(kind string, isRootMount func() bool) suitability {
	switch kind {
	case "nfs", "nfs4", "smb", "smb2", "smbfs", "cifs", "afs", "afpfs", "webdav", "sshfs", "fuse.sshfs":
		return fsUnsuitable
	case "9p": // gVisor's volumes are safe, and look like the folders that a virtual machine shares
		return fsDoubtful
	case "virtiofs", "fuse.virtiofs":
		if isRootMount() {
			return fsSuitable
		}
		return fsLockless
	case "fakeowner", "fuse.grpcfuse", "fuse.osxfs":
		return fsLockless
	}
	if strings.HasPrefix(kind, "fuse") || strings.HasPrefix(kind, "macfuse") || strings.HasPrefix(kind, "osxfuse") {
		return fsUnknown
	}
	return fsSuitable
}

// FallbackTempFolder returns the folder of the database at path if SQLite has to keep its temporary
// files there, because the usual folder cannot be written. Otherwise it returns "" (CARE-9.3).
func FallbackTempFolder(path string) string {
	usual, folder := cmp.Or(os.Getenv("SQLITE_TMPDIR"), os.TempDir()), filepath.Dir(path)
	if platform.Accessible(usual) == nil || platform.Accessible(folder) != nil {
		return ""
	}
	return folder
}
