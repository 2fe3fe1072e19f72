//go:build linux || darwin

package platform

import (
	"io"
	"os"
	"syscall"
)

// LockWork announces work by locking a byte of the log file, until a call of [UnlockWork]. It
// returns nil on failure. It uses an open file description lock, because a POSIX lock would be
// released when any other descriptor of the file is closed.
func LockWork(log string, work Work) *os.File {
	command, _ := ofdCommands()
	file, err := os.Open(log)
	if err != nil {
		return nil
	}
	lock := syscall.Flock_t{Type: syscall.F_RDLCK, Whence: io.SeekStart, Start: int64(work), Len: 1}
	if err := syscall.FcntlFlock(file.Fd(), command, &lock); err != nil {
		_ = file.Close()
		return nil
	}
	return file
}

// UnlockWork ends the announcement for which [LockWork] has returned file, and closes the file.
// Closing alone would keep the lock while a child process that is starting has a copy of the descriptor.
func UnlockWork(file *os.File) {
	command, _ := ofdCommands()
	_ = syscall.FcntlFlock(file.Fd(), command, &syscall.Flock_t{Type: syscall.F_UNLCK})
	_ = file.Close()
}

// WorkLocked reports whether any process, including this one, has announced the work with LockWork.
func WorkLocked(log string, work Work) bool {
	file, err := os.Open(log)
	if err != nil {
		return false
	}
	defer file.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart, Start: int64(work), Len: 1}
	err = syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock)
	return err == nil && lock.Type != syscall.F_UNLCK && lock.Start == int64(work) // macOS also reports flock locks, with start 0
}
