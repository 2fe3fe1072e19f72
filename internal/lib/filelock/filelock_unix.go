//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package filelock

import (
	"errors"
	"io"
	"os"
	"syscall"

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

// Holder returns the id of the process that has locked a file with Lock. It returns 0 if there is
// none, and -1 if that process is in another container.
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

// Share takes a shared lock on a file, which lasts until the file is closed.
func Share(file *os.File) { _ = syscall.Flock(int(file.Fd()), syscall.LOCK_SH) }

// tryExclusive takes the lock of Await without waiting. It fails with errTaken if another process
// has that lock, shared or not.
func tryExclusive(file *os.File) error {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

const errTaken = syscall.EWOULDBLOCK

// Writable reports whether this process may create files in a folder.
func Writable(folder string) bool { return unix.Access(folder, unix.W_OK) == nil }
