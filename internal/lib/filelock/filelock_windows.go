package filelock

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// These are the offsets of the locked bytes. Lock uses ownByte, and Share and Await use shareByte.
// Windows does not reveal who has a lock, so Lock also locks the byte at the offset holders+pid,
// where Holder can find it.
const (
	ownByte   = 1 << 40
	shareByte = ownByte + 1
	holders   = 1 << 41
)

const errTaken = windows.ERROR_LOCK_VIOLATION

// Lock locks a file until this process closes it or ends. Ok is false if another process
// has the lock.
func Lock(file *os.File) (ok bool, err error) {
	switch err = LockBytes(file, ownByte, 1, Exclusive|AtOnce); {
	case errors.Is(err, errTaken):
		return false, nil
	case err == nil:
		err = LockBytes(file, holders+uint64(os.Getpid()), 1, Exclusive) // waits only for a call of Holder
	}
	return err == nil, err
}

// Holder returns the id of the process that has locked a file with Lock, or 0 if there is none. It
// finds that process's byte by binary search.
func Holder(file *os.File) int {
	var id uint64
	if !BytesLocked(file, holders, 1<<32) {
		return 0
	}
	for half := uint64(1 << 31); half > 0; half /= 2 {
		if !BytesLocked(file, holders+id, half) {
			id += half
		}
	}
	if !BytesLocked(file, holders+id, 1) { // it has ended during the search
		return 0
	}
	return int(id)
}

// Share takes a shared lock on a file, which lasts until the file is closed.
func Share(file *os.File) { _ = LockBytes(file, shareByte, 1, 0) }

// tryExclusive takes the lock of Await without waiting. It fails with errTaken if another process
// has that lock, shared or not.
func tryExclusive(file *os.File) error { return LockBytes(file, shareByte, 1, Exclusive|AtOnce) }

// Writable reports whether this process may create files in a folder. On Windows, the only way to
// find out is to create one.
func Writable(folder string) bool {
	probe, err := os.CreateTemp(folder, ".tundish-*")
	if err == nil {
		_ = probe.Close()
		_ = os.Remove(probe.Name())
	}
	return err == nil
}
