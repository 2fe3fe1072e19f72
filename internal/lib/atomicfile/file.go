// Package atomicfile writes files that appear whole or not at all. Start reading at [Create].
//
// A file is written in its final folder under a temporary name that ends in .part, and is renamed
// once it is safely on disk. A killed process leaves the temporary file behind. The writer holds an
// advisory lock on it, which ends with the process, so [Abandoned] can tell such leftovers from
// files that are still being written.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Options say how a file is written. The zero value makes a new file that only its owner
// can read.
type Options struct {
	Replace    bool        // replace an existing file; if the path is a link, replace its target
	Mode       fs.FileMode // 0 stands for 0600
	Like       fs.FileInfo // if set, the new file gets this file's owner and group, as far as possible
	LinkBeside string      // if set, a link to the temporary file is put beside this path, for Abandoned

	// LastCheck, if set, runs between the sync and the rename. Commit returns its error unchanged.
	LastCheck func() error
}

// File is a file that is being written.
type File struct {
	*os.File
	target  string
	replace bool
	link    string // the symbolic link that was created for Options.LinkBeside

	lastCheck func() error
}

// Create starts writing the file at path. The caller must call Discard in the end, even after
// Commit.
func Create(path string, o Options) (*File, error) {
	target := path
	if o.Replace {
		var err error
		if target, err = Resolve(path); err != nil {
			return nil, err
		}
	}

	temp, err := createLocked(syspath.Dir(target), filepath.Base(target)+".*"+tempExtension)
	if err != nil {
		return nil, err
	}
	f := &File{File: temp, target: target, replace: o.Replace, lastCheck: o.LastCheck}

	if o.LinkBeside != "" {
		f.linkBeside(o.LinkBeside)
	}
	if o.Like != nil {
		if info, err := f.Stat(); err == nil {
			CopyOwner(info, o.Like, f.Chown)
		}
	}
	if o.Mode != 0 {
		if err := f.Chmod(o.Mode); err != nil {
			f.Discard()
			return nil, err
		}
	}
	return f, nil
}

// createLocked creates a temporary file and locks it. Before it is locked, another process may take
// it for abandoned and remove it; createLocked then starts over.
func createLocked(folder, pattern string) (*os.File, error) {
	for {
		temp, err := os.CreateTemp(folder, pattern)
		if err != nil {
			return nil, err
		}
		lock(temp)
		_, err = os.Lstat(temp.Name())
		if !errors.Is(err, fs.ErrNotExist) {
			return temp, nil
		}
		_ = temp.Close()
	}
}

// Commit syncs the file and renames it to its final name. It fails with fs.ErrExist if that name
// exists and Options.Replace was not set.
func (f *File) Commit() error { return f.CommitAs(f.target) }

// CommitAs is Commit for another name in the same folder.
func (f *File) CommitAs(name string) error {
	if err := f.Sync(); err != nil {
		return err
	}
	f.Release()
	if f.lastCheck != nil {
		if err := f.lastCheck(); err != nil {
			return err
		}
	}
	if err := Rename(f.Name(), name, f.replace); err != nil {
		return err
	}
	SyncFolder(syspath.Dir(name))
	return nil
}

// HasOwnerOf reports whether the file has the same owner as other. That may fail despite Options.Like.
func (f *File) HasOwnerOf(other fs.FileInfo) bool {
	info, err := f.Stat()
	return err == nil && sameOwner(info, other)
}

// Release prepares the file for being renamed or removed. On Windows that requires closing it;
// elsewhere Release does nothing.
func (f *File) Release() {
	if runtime.GOOS == "windows" {
		_ = f.Close()
	}
}

// Discard closes the file, and removes it unless it has been committed.
func (f *File) Discard() {
	f.Release()
	_ = os.Remove(f.Name())
	if f.link != "" {
		_ = os.Remove(f.link)
	}
	_ = f.Close()
}

// Rename moves a file. Unless replace is set, it fails with fs.ErrExist if the new name exists. On
// a file system without hard links, it looks for the name just before the rename, and so misses a file that appears
// in between. Reserving the name would leave an empty file there if the process were killed.
func Rename(from, to string, replace bool) error {
	if replace {
		return Retry(func() error { return os.Rename(from, to) })
	}

	err := os.Link(from, to)
	if err == nil {
		return Retry(func() error { return os.Remove(from) })
	}
	if errors.Is(err, fs.ErrExist) {
		return err
	}

	if _, err := os.Lstat(to); err == nil {
		return &os.LinkError{Op: "rename", Old: from, New: to, Err: fs.ErrExist}
	}
	return Rename(from, to, true)
}

// SyncFolder makes the names in a folder survive a power cut, on systems that can sync folders.
func SyncFolder(path string) {
	if folder, err := os.Open(path); err == nil {
		_ = folder.Sync()
		_ = folder.Close()
	}
}

// Resolve follows path while it is a symbolic link, even if the final target does not exist. Links
// among its parent folders stay as they are, unless ".." leaves them.
func Resolve(path string) (string, error) {
	const most = 40 // the limit of Linux
	for range most {
		to, err := syspath.ReadLink(path)
		if err != nil {
			return path, nil // it is not a link; any other problem will show when the path is used
		}
		path = to
	}
	return "", &fs.PathError{Op: "follow", Path: path, Err: fmt.Errorf("more than %d links: %w", most, syscall.ELOOP)}
}
