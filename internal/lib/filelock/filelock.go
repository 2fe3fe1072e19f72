// Package filelock locks files between processes, even across containers.
//
// It has two kinds of lock. The first kind is taken with [Lock], and other processes can find its
// owner with [Holder]. The second kind has no visible owner: [Try] and [Await] take it exclusively,
// and [Share] takes it together with other processes.
package filelock

import (
	"context"
	"errors"
	"os"
	"time"
)

// LockedByOthers reports whether another process has locked a file, as with Share. If none has, the caller
// gets the exclusive lock until it closes the file.
func LockedByOthers(file *os.File) bool { return tryExclusive(file) != nil }

// Try is Await without waiting. It reports false if another process has the lock.
func Try(file *os.File) bool { return !errors.Is(tryExclusive(file), errTaken) }

// The system cannot wait for a lock with a deadline, so Await polls. Its pause grows with the time
// waited, so that many waiters leave the processor to the holder of the lock.
const (
	shortestPause = 2 * time.Millisecond
	longestPause  = 20 * time.Millisecond
)

// Await waits for the exclusive lock on a file, which lasts until the file is closed. It reports
// false if ctx ends first. On a file system without locks, it reports true at once.
func Await(ctx context.Context, file *os.File) bool {
	for begun := time.Now(); !Try(file); {
		pause := min(max(time.Since(begun)/10, shortestPause), longestPause)
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pause):
		}
	}
	return true
}
