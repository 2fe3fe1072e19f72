// Package atomicfile writes files that appear whole or not at all.
//
// A file grows in its folder under a temporary name, which ends in .part. It gets its
// own name once it is safe on the disk. A killed process leaves the temporary file behind.
// The writer holds an advisory lock on that file, which ends with the process, so that
// Abandoned knows what nobody writes any more.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// Options say how a file is written. The zero value makes a new file that only its owner
// can read.
type Options struct {
	Replace bool        // an existing file may be replaced; where it is a link, the file that it names
	Mode    fs.FileMode // 0 stands for 0600
	Like    fs.FileInfo // of a file whose owner and group the new one gets, as far as possible; may be nil
	NoteAt  string      // a path for which Abandoned is to find the temporary file too; may be empty
}

// File is a file that is being written.
type File struct {
	*os.File
	target  string
	replace bool
	link    string // the link that NoteAt asked for
}

// Create begins to write the file at path. Discard must follow, also after Commit.
func Create(path string, o Options) (*File, error) {
	target := path
	if o.Replace {
		var err error
		if target, err = Resolve(path); err != nil {
			return nil, err
		}
	}
	temp, err := createLocked(filepath.Dir(target), filepath.Base(target)+".*"+tempExtension)
	if err != nil {
		return nil, err
	}
	f := &File{File: temp, target: target, replace: o.Replace}
	if o.NoteAt != "" {
		f.linkBeside(o.NoteAt)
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

// createLocked makes a temporary file and locks it. Another process may take it for an
// abandoned one before it is locked, and remove it.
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

// Commit gives the file its name when everything is on the disk. It fails with fs.ErrExist
// where there is one already that must not be replaced.
func (f *File) Commit() error {
	if err := f.Sync(); err != nil {
		return err
	}
	f.Release()
	if err := Rename(f.Name(), f.target, f.replace); err != nil {
		return err
	}
	SyncFolder(filepath.Dir(f.target))
	return nil
}

// Release lets a synced file be renamed. Windows renames and removes no open file.
func (f *File) Release() {
	if runtime.GOOS == "windows" {
		_ = f.Close()
	}
}

// Discard frees the file, and removes it unless it has its name.
func (f *File) Discard() {
	f.Release()
	_ = os.Remove(f.Name())
	if f.link != "" {
		_ = os.Remove(f.link)
	}
	_ = f.Close()
}

// Rename moves a file, in the place of another one only if it may replace it; else it fails
// with fs.ErrExist. Where the file system has no hard links, an empty file reserves the name
// first.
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
	reserved, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = errors.Join(reserved.Close(), os.Rename(from, to)); err != nil {
		_ = os.Remove(to)
	}
	return err
}

// SyncFolder makes the names in a folder survive a power cut, where folders can be synced.
func SyncFolder(path string) {
	if folder, err := os.Open(path); err == nil {
		_ = folder.Sync()
		_ = folder.Close()
	}
}

// Resolve follows the links that path itself may be, also to a file that doesn't exist.
func Resolve(path string) (string, error) {
	const most = 40 // as many as a system follows
	for range most {
		to, err := os.Readlink(path)
		if err != nil {
			return path, nil // no link, or what is wrong with it will show when it is used
		}
		if !filepath.IsAbs(to) {
			to = filepath.Join(filepath.Dir(path), to)
		}
		path = to
	}
	return "", &fs.PathError{Op: "follow", Path: path, Err: fmt.Errorf("more than %d links: %w", most, syscall.ELOOP)}
}
