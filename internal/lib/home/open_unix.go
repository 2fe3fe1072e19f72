//go:build unix

package home

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// hiddenVariable names a folder whose files Open does not find. Another HOME does not move the configuration, so
// our tests need it to keep the real programs from a contributor's notifications and sources.
const hiddenVariable = "TUNDISH_TEST_HIDDEN_FOLDER"

// Open is os.Open without Go's network poller, whose setup takes longer than reading passwd or the
// configuration.
func Open(path string) (*os.File, error) {
	if filepath.Dir(path) == os.Getenv(hiddenVariable) {
		return nil, &fs.PathError{Op: "open", Path: path, Err: syscall.ENOENT}
	}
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
