package filelock

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// The flags of LockBytes. Without them, the lock is shared, and it waits for it.
const (
	Exclusive = windows.LOCKFILE_EXCLUSIVE_LOCK
	AtOnce    = windows.LOCKFILE_FAIL_IMMEDIATELY
)

// LockBytes locks bytes of a file until it is closed. Nobody else can read or write them meanwhile, so
// they should lie far behind its content.
func LockBytes(file *os.File, start, count uint64, flags uint32) error {
	return windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, uint32(count), uint32(count>>32), overlappedAt(start))
}

// BytesLocked reports whether one of some bytes has an exclusive lock. It takes a shared one for a moment.
func BytesLocked(file *os.File, start, count uint64) bool {
	if err := LockBytes(file, start, count, AtOnce); err != nil {
		return errors.Is(err, errTaken)
	}
	_ = windows.UnlockFileEx(windows.Handle(file.Fd()), 0, uint32(count), uint32(count>>32), overlappedAt(start))
	return false
}

func overlappedAt(start uint64) *windows.Overlapped {
	return &windows.Overlapped{Offset: uint32(start), OffsetHigh: uint32(start >> 32)}
}
