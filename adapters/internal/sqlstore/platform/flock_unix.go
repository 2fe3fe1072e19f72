//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package platform

import (
	"errors"
	"os"
	"runtime"
	"syscall"
)

// AwaitLock waits for an exclusive advisory lock on the file at path. Closing the returned file
// releases the lock. It returns nil if locking fails. The wait cannot be interrupted.
func AwaitLock(path string) *os.File {
	if runtime.GOOS == "darwin" {
		return awaitByteLock(path)
	}
	return openAndLock(path, os.O_RDONLY, func(fd uintptr) error { return syscall.Flock(int(fd), syscall.LOCK_EX) })
}

// queueByte is the offset of the byte that awaitByteLock locks. It lies just before the bytes that
// [LockWork] locks.
const queueByte = Maintenance - 1

// awaitByteLock is AwaitLock for macOS. There, flock would lock all bytes, including those of
// [LockWork].
func awaitByteLock(path string) *os.File {
	_, setAndWait := ofdCommands()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK, Start: int64(queueByte), Len: 1}
	return openAndLock(path, os.O_RDWR, func(fd uintptr) error { return syscall.FcntlFlock(fd, setAndWait, &lock) })
}

// ofdCommands returns F_OFD_SETLK and F_OFD_SETLKW of macOS or Linux.
func ofdCommands() (set, setAndWait int) {
	if runtime.GOOS == "darwin" {
		return 90, 91
	}
	return 37, 38
}

// openAndLock opens a file and calls lock on its descriptor. It repeats the call if a signal
// interrupts it. It returns nil on failure.
func openAndLock(path string, flag int, lock func(fd uintptr) error) *os.File {
	file, err := os.OpenFile(path, flag, 0)
	if err != nil {
		return nil
	}
	for {
		switch err := lock(file.Fd()); {
		case err == nil:
			return file
		case !errors.Is(err, syscall.EINTR):
			_ = file.Close()
			return nil
		}
	}
}
