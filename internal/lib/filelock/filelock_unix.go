//go:build linux || darwin

// Package filelock locks files between processes, also across containers.
package filelock

import (
	"context"
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Lock locks a file until this process closes it or ends. Ok is false if another process
// has the lock.
func Lock(file *os.File) (ok bool, err error) {
	whole := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart}
	err = syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &whole)
	if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EACCES) {
		return false, nil
	}
	return err == nil, err
}

// Holder returns the process that has the lock of a file. It returns 0 for none, and -1
// if the process is in another container.
func Holder(file *os.File) int {
	whole := syscall.Flock_t{Type: syscall.F_RDLCK, Whence: io.SeekStart}
	if err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &whole); err != nil || whole.Type == syscall.F_UNLCK {
		return 0
	}
	if whole.Pid == 0 {
		return -1
	}
	return int(whole.Pid)
}

// Share locks a file together with others, until it is closed.
func Share(file *os.File) { _ = syscall.Flock(int(file.Fd()), syscall.LOCK_SH) }

// Shared reports whether a process has locked a file with Share.
func Shared(file *os.File) bool {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil
}

// Await locks a file until it is closed, and reports false if ctx ends first. A file system
// without locks must do without.
func Await(ctx context.Context, file *os.File) bool {
	for errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(2 * time.Millisecond): // the system cannot wait for a lock with a deadline
		}
	}
	return true
}

// Writable reports whether this process may create files in a folder.
func Writable(folder string) bool { return unix.Access(folder, unix.W_OK) == nil }
