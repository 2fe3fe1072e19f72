package settings

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/setup/edit"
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
	target, err := atomicfile.Resolve(path)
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

// originalPath is the path of the copy that is made before the first change.
func (f file) originalPath() string { return f.target + ".before-tundish" }

// backupPath returns the path for a copy of an edited file. It is the first numbered path that is free, or
// that already has the same text.
func (f file) backupPath() (string, error) {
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
	var place *edit.PlaceError
	if errors.As(err, &place) {
		place.Path = path
		return &domain.Error{Code: domain.Invalid, Text: "the file cannot be used as it is", Err: err, Remedy: "nothing was changed; correct the file first"}
	}
	return &domain.Error{Code: domain.Invalid, Text: path, Err: err}
}

// ioError returns the error for a failed operation on a file.
func ioError(what string, err error) error {
	code := domain.IO
	if errors.Is(err, fs.ErrPermission) {
		code = domain.Denied
	}
	return &domain.Error{Code: code, Text: what, Err: err}
}
