package platform

import (
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// A kind of work has a byte for each process id, so that several processes can do it at once.
const processIDs = 1 << 32

func firstByte(work Work) uint64 { return uint64(Maintenance + (work-Maintenance)*processIDs) }

// LockWork takes the lock of a kind of work, which lasts until the returned file is closed. It
// returns nil if that fails.
func LockWork(log string, work Work) *os.File {
	file, err := os.Open(log)
	if err != nil {
		return nil
	}
	for range 10 { // WorkLocked is in the way for a moment
		if filelock.LockBytes(file, firstByte(work)+uint64(os.Getpid()), 1, filelock.Exclusive|filelock.AtOnce) == nil {
			return file
		}
		time.Sleep(time.Millisecond) // to wait for the lock could mean to wait for this process
	}
	_ = file.Close()
	return nil
}

// WorkLocked reports whether an open file holds the lock of LockWork.
func WorkLocked(log string, work Work) bool {
	file, err := os.Open(log)
	if err != nil {
		return false
	}
	defer file.Close()
	return filelock.BytesLocked(file, firstByte(work), processIDs)
}

// RefuseOpening only closes this process's connections, because Windows renames no file that
// anybody has open. The lock keeps the last of them from writing the log into the database.
func RefuseOpening(path string, closeOwn func()) (allow func(), err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if err := filelock.LockBytes(file, pendingByte, 1, filelock.Exclusive|filelock.AtOnce); err != nil {
		return nil, err
	}
	closeOwn()
	return func() {}, nil
}
