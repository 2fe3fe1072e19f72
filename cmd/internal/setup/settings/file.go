package settings

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
)

// maxFile is the largest configuration that is read.
const maxFile = 4 << 20

// file is a file as it was read.
type file struct {
	path   string // as the host names it
	target string // path with symbolic links resolved
	exists bool
	utf16  bool   // the file is in UTF-16; text is always UTF-8
	text   []byte // nil when it does not exist
	mode   fs.FileMode
	info   fs.FileInfo
}

// readFile reads a file, which need not exist.
func readFile(path string) (file, error) {
	target, err := resolve(path)
	if err != nil {
		return file{path: path}, ioError("the file cannot be looked at", err)
	}

	f := file{path: path, target: target}
	info, err := os.Stat(f.target)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return f, nil
	case err != nil:
		return f, ioError("the file cannot be looked at", err)
	case !info.Mode().IsRegular():
		return f, &domain.Error{Code: domain.Invalid, Text: path + " is not a file", Remedy: "move it away"}
	case info.Size() > maxFile:
		return f, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("%s has %d bytes; a configuration has at most %d", path, info.Size(), maxFile)}
	}

	text, err := os.ReadFile(f.target)
	if err != nil {
		return f, ioError("the file cannot be read", err)
	}
	f.exists, f.info, f.mode = true, info, info.Mode().Perm()
	f.text, f.utf16 = decodeUTF16(append([]byte{}, text...)) // not nil, though it may be empty
	return f, nil
}

// resolve returns the file to which a path leads, even if that does not exist yet.
func resolve(path string) (string, error) {
	target, err := atomicfile.Resolve(path)
	if err != nil || target == path {
		return target, err
	}
	// A relative link may contain "..", and may itself lie in a linked folder, as with dotfile
	// managers. The system then resolves ".." from the real folder, and reaches another file than
	// Resolve has computed. In that case, use the system's result.
	reached, err := filepath.EvalSymlinks(path)
	if assumed, _ := filepath.EvalSymlinks(target); err == nil && assumed != reached {
		return reached, nil
	}
	return target, nil
}

// checkUnchanged returns an error if the file has changed since it was read.
func (f file) checkUnchanged() error {
	now, err := readFile(f.path)
	if err != nil {
		return err
	}
	if now.exists != f.exists || now.target != f.target || !bytes.Equal(now.text, f.text) {
		return &domain.Error{Code: domain.IO, Text: f.path + " was changed meanwhile by somebody else", Remedy: "run the command again"}
	}
	return nil
}

// isSame reports whether f and other are the same file, possibly reached through links or mounts.
func (f file) isSame(other file) bool {
	return f.target == other.target || f.exists && other.exists && os.SameFile(f.info, other.info)
}

// isPinned reports whether the file is mounted or has other hard links, and so must be written in place.
func (f file) isPinned() bool { return f.exists && atomicfile.Pinned(f.target) }

// refusesOverwrite returns the system's error if the file must be written in place, but cannot be.
func (f file) refusesOverwrite() error {
	if !f.isPinned() {
		return nil
	}
	opened, err := os.OpenFile(f.target, os.O_WRONLY, 0)
	if err != nil {
		return errors.Unwrap(err) // without the path
	}
	return opened.Close()
}

// overwrite writes the file in place.
func (f file) overwrite(text []byte, mode fs.FileMode) error {
	if err := atomicfile.Overwrite(f.target, text, mode); err != nil {
		return ioError("the file cannot be written", err)
	}
	return nil
}

// emptyText returns a text that means the same to a host as a missing file.
func (f file) emptyText() []byte {
	if filepath.Ext(f.path) == ".json" {
		return []byte("{}\n")
	}
	return []byte{}
}

// originalPath is the path of the copy that is made before the first change.
func (f file) originalPath() string { return f.target + ".before-tundish" }

// editedCopyPath returns the path for a copy of an edited file. It is the first numbered path that is free, or
// that already has the same text.
func (f file) editedCopyPath() (string, error) {
	for n := 1; ; n++ {
		path := fmt.Sprintf("%s-%d", f.originalPath(), n)
		info, err := os.Lstat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return path, nil
		case err != nil:
			return "", ioError("the place of a copy cannot be looked at", err)
		case !info.Mode().IsRegular() || info.Size() != int64(len(f.text)):
			continue
		}
		if text, err := os.ReadFile(path); err == nil && bytes.Equal(text, f.text) {
			return path, nil
		}
	}
}

// copyTo makes a copy of the file as it was read.
func (f file) copyTo(path string) error { return replaceFile(path, f.encode(f.text), f.mode, f.info) }

// replaceFile replaces the file at path atomically, so that a reader sees either the old or the new file,
// even after a crash. The new file gets the owner of like if the system allows that. like may be nil.
func replaceFile(path string, text []byte, mode fs.FileMode, like fs.FileInfo) error {
	temp, err := atomicfile.Create(path, atomicfile.Options{Replace: true, Mode: mode, Like: like})
	if err != nil {
		return ioError("a file cannot be made", err)
	}
	defer temp.Discard()
	if _, err = temp.Write(text); err == nil {
		err = temp.Commit()
	}
	if err != nil {
		return ioError("the file cannot be written", err)
	}
	return nil
}

// unusableFileError adds the path of a file to an editor's error.
func unusableFileError(path string, err error) error {
	var place *edit.PositionError
	if errors.As(err, &place) {
		place.Path = path
		return &domain.Error{Code: domain.Invalid, Text: "the file cannot be used as it is", Err: err, Remedy: "nothing was changed; correct the file first"}
	}
	return &domain.Error{Code: domain.Invalid, Text: path, Err: err}
}

// ioError returns the error for a failed operation on a file.
func ioError(what string, err error) error {
	failure := &domain.Error{Code: domain.IO, Text: what, Err: err}
	switch {
	case errors.Is(err, fs.ErrPermission):
		failure.Code = domain.Denied
	case errors.Is(err, syscall.EBUSY): // a mount that the system has not reported as one
		failure.Remedy = "if the file is mounted, mount its folder instead, or make the change yourself (--print shows it)"
	}
	return failure
}
