package filelock

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// These are the flags of LockBytes. By default, it takes a shared lock and waits for it.
const (
	Exclusive = windows.LOCKFILE_EXCLUSIVE_LOCK
	AtOnce    = windows.LOCKFILE_FAIL_IMMEDIATELY
)

// LockBytes locks a range of a file's bytes until the file is closed. Windows blocks other
// processes from accessing locked bytes, so the range should lie far beyond the file's content.
func LockBytes(file *os.File, start, count uint64, flags uint32) error {
	return windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, uint32(count), uint32(count>>32), overlappedAt(start))
}

// BytesLocked reports whether any byte of a range is locked exclusively. To find out, it briefly
// takes a shared lock.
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
