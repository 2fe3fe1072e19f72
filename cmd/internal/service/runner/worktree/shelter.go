package worktree

import (
	"cmp"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

const (
	// undoneFolder has the shelters. It is in git's common folder, which outlasts a linked worktree.
	undoneFolder = "tundish-undone"

	privateFolderMode = 0o700
)

// shelter is a folder that only the user can enter. It takes the files that git would remove or overwrite, under their
// paths in the worktree.
type shelter struct {
	top, folder string
	moved       []string // relative to both
}

// newShelter never uses an existing folder, although two tries within a second can have the same name.
func newShelter(top, parent, name string) (*shelter, error) {
	if err := os.MkdirAll(parent, privateFolderMode); err != nil {
		return nil, err
	}
	folder := filepath.Join(parent, name)
	err := os.Mkdir(folder, privateFolderMode)
	if errors.Is(err, fs.ErrExist) {
		folder, err = os.MkdirTemp(parent, name+"-")
	}
	return &shelter{top: top, folder: folder}, err
}

// vacate takes whatever lies at the paths of some changes, or in the place of a folder above one.
func (s *shelter) vacate(changes []commits.Change) error {
	for _, change := range changes {
		name, err := occupantOf(s.top, change.Path)
		if err != nil {
			return err
		}
		if name == "" {
			continue
		}

		if err := move(filepath.Join(s.top, name), filepath.Join(s.folder, name), privateFolderMode); err != nil {
			return fmt.Errorf("a file cannot be moved to safety: %w", err)
		}
		s.moved = append(s.moved, name)
	}
	return nil
}

// occupantOf returns the first part of a path below a folder that is not a folder itself, or else the whole path. It returns
// "" if nothing is there. It follows no link.
func occupantOf(folder, gitPath string) (name string, _ error) {
	for part := range strings.SplitSeq(gitPath, "/") {
		name = filepath.Join(name, part)
		switch file, err := os.Lstat(filepath.Join(folder, name)); {
		case errors.Is(err, fs.ErrNotExist):
			return "", nil
		case err != nil || !file.IsDir():
			return name, err
		}
	}
	return name, nil
}

// putBack returns each file whose place is still vacant. The others stay in the shelter.
func (s *shelter) putBack() {
	for _, name := range slices.Backward(s.moved) {
		_ = move(filepath.Join(s.folder, name), filepath.Join(s.top, name), fs.ModePerm)
	}
}

// dropCommitted deletes the files whose exact bytes are in one of the two commits that some changes compare.
func (s *shelter) dropCommitted(changes []commits.Change) {
	for _, change := range changes {
		if name, err := occupantOf(s.folder, change.Path); err != nil || name != filepath.FromSlash(change.Path) {
			continue
		}

		file := filepath.Join(s.folder, filepath.FromSlash(change.Path))
		object, err := objectOf(file, len(cmp.Or(change.New.Object, change.Old.Object)))
		if err == nil && (object == change.New.Object || object == change.Old.Object) {
			os.Remove(file)
		}
	}
}

// objectOf returns the id, of so many digits, that git would give to a file or a link without any conversion.
func objectOf(file string, digits int) (string, error) {
	if target, err := os.Readlink(file); err == nil {
		return objectOfBytes([]byte(filepath.ToSlash(target)), digits), nil
	}
	content, info, err := openRegular(file)
	if err != nil {
		return "", err
	}
	defer content.Close()

	digest := newObjectDigest(info.Size(), digits)
	_, err = io.Copy(digest, content)
	return hex.EncodeToString(digest.Sum(nil)), err
}

func objectOfBytes(content []byte, digits int) string {
	digest := newObjectDigest(int64(len(content)), digits)
	_, _ = digest.Write(content) // a hash never fails
	return hex.EncodeToString(digest.Sum(nil))
}

// newObjectDigest returns a hash that gives the id of a file of some size, once it has been given the file's bytes.
func newObjectDigest(size int64, digits int) hash.Hash {
	digest := sha1.New()
	if digits == 2*sha256.Size {
		digest = sha256.New()
	}
	_, _ = fmt.Fprintf(digest, "blob %d\x00", size)
	return digest
}

// close removes the folders that are empty. It returns the shelter's, or "" if that is among them.
func (s *shelter) close() string {
	var folders []string
	_ = filepath.WalkDir(s.folder, func(name string, entry fs.DirEntry, err error) error { // what cannot be read stays
		if err == nil && entry.IsDir() {
			folders = append(folders, name)
		}
		return nil
	})
	for _, folder := range slices.Backward(folders) {
		os.Remove(folder)
	}
	os.Remove(filepath.Dir(s.folder))

	if isMissing(s.folder) {
		return ""
	}
	return s.folder
}

// move renames a file, a link or a folder, and replaces nothing. It copies the first two if that fails, because a linked
// worktree may be on another disk than its repository.
func move(from, to string, folderMode fs.FileMode) error {
	if !isMissing(to) {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: fs.ErrExist}
	}
	if err := os.MkdirAll(filepath.Dir(to), folderMode); err != nil {
		return err
	}

	err := os.Rename(from, to)
	if err == nil {
		return nil
	}
	if copyFile(from, to) != nil || os.Remove(from) != nil {
		os.Remove(to)
		return err
	}
	return nil
}

func copyFile(from, to string) error {
	if target, err := os.Readlink(from); err == nil {
		return os.Symlink(target, to)
	}
	source, info, err := openRegular(from)
	if err != nil {
		return err
	}
	defer source.Close()

	copied, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(copied, source)
	return errors.Join(err, copied.Sync(), copied.Close())
}

// openRegular opens nothing but an ordinary file, because a pipe would block.
func openRegular(name string) (*os.File, fs.FileInfo, error) {
	info, err := os.Lstat(name)
	if err != nil {
		return nil, nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	}
	file, err := os.Open(name)
	return file, info, err
}
