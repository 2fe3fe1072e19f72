package platform

import (
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// processIDs is the number of possible process ids. Each kind of work has a range of that many
// bytes, in which a process locks the byte at the offset of its id. Several processes can thus
// announce the same kind of work at once.
const processIDs = 1 << 32

func firstByte(work Work) uint64 { return uint64(Maintenance + (work-Maintenance)*processIDs) }

// LockWork announces work by locking a byte of the log file, until a call of [UnlockWork]. It
// returns nil on failure.
func LockWork(log string, work Work) *os.File {
	file, err := os.Open(log)
	if err != nil {
		return nil
	}
	for range 10 { // a call of WorkLocked holds the bytes for a moment
		if filelock.LockBytes(file, firstByte(work)+uint64(os.Getpid()), 1, filelock.Exclusive|filelock.AtOnce) == nil {
			return file
		}
		time.Sleep(time.Millisecond) // a blocking call could end up waiting for this process itself
	}
	_ = file.Close()
	return nil
}

// UnlockWork ends the announcement for which [LockWork] has returned file, and closes the file.
func UnlockWork(file *os.File) { _ = file.Close() }

// WorkLocked reports whether any process, including this one, has announced the work with LockWork.
func WorkLocked(log string, work Work) bool {
	file, err := os.Open(log)
	if err != nil {
		return false
	}
	defer file.Close()
	return filelock.BytesLocked(file, firstByte(work), processIDs)
}

// RefuseOpening prepares for renaming the database file. On Windows it only has to close this
// process's connections, by calling closeOwn, because a rename fails anyway while any process has
// the file open. It holds a lock on pendingByte during closeOwn, so that the last connection does
// not checkpoint the log into the database as it closes.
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
