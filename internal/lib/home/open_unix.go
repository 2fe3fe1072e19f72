//go:build unix

package home

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// Open is os.Open without Go's network poller, whose setup takes longer than reading passwd or the
// configuration.
func Open(path string) (*os.File, error) {
	for {
		fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
		switch {
		case err == nil:
			return os.NewFile(uintptr(fd), path), nil
		case !errors.Is(err, syscall.EINTR):
			return nil, &fs.PathError{Op: "open", Path: path, Err: err}
		}
	}
}

// writeDenied reports whether this user lacks the permission to write to a folder.
func writeDenied(folder string) bool {
	const write = 2
	return errors.Is(syscall.Access(folder, write), fs.ErrPermission)
}
