// Package filelock locks files between processes, also across containers.
package filelock

import (
	"context"
	"errors"
	"os"
	"time"
)

// Shared reports whether a process has locked a file with Share.
func Shared(file *os.File) bool { return tryExclusive(file) != nil }

// Try takes the lock of Await, and reports false if another process has it.
func Try(file *os.File) bool { return !errors.Is(tryExclusive(file), errTaken) }

// The system cannot wait for a lock with a deadline, so Await tries again after a pause. That grows
// with the wait, so that many who wait leave the processor to the one who has the lock.
const (
	shortestPause = 2 * time.Millisecond
	longestPause  = 20 * time.Millisecond
)

// Await locks a file until it is closed, and reports false if ctx ends first. A file system
// without locks must do without.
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
