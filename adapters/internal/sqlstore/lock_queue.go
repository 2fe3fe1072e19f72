package sqlstore

import (
	"context"
	"os"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/internal/lib/clocks"
)

// lockQueueTime is the longest time that a process waits in the lock queue. The queue advances only
// when its first process gets the write lock or exits, and a stopped process does neither.
const lockQueueTime = time.Second

// joinLockQueue waits in the queue of processes that found the write lock taken. atHead is true if
// this process has reached the head of the queue; the caller must then call leave to let the next
// process advance. The wait ends after lockQueueTime, or after half of the time that ctx has left.
// The kernel manages the queue, and wakes only one process (STO-8).
//
// The queue is an advisory lock on the -wal file. SQLite does not use that lock, and the file
// exists whenever somebody writes. The queue's only purpose is to save processor time. If locking
// fails, or another program holds the advisory lock, each process just polls for the write lock.
func (s *Store) joinLockQueue(ctx context.Context) (leave func(), atHead bool) {
	if clocks.IsSimulated() {
		return nil, false // the head's pause would never end while another store of the test waits behind it
	}
	if !s.inLockQueue.CompareAndSwap(false, true) {
		return nil, false // an earlier call gave up, but its goroutine is still in the queue
	}

	timeout := time.NewTimer(lockQueuePatience(ctx))
	defer timeout.Stop()

	acquired, abandoned := make(chan *os.File), make(chan struct{})
	go func() {
		defer s.inLockQueue.Store(false)
		file := platform.AwaitLock(s.path + "-wal")
		select {
		case acquired <- file:
		case <-abandoned:
			if file != nil {
				_ = file.Close()
			}
		}
	}()
	select {
	case file := <-acquired:
		if file != nil {
			return func() { _ = file.Close() }, true
		}
	case <-ctx.Done():
		close(abandoned)
	case <-timeout.C:
		close(abandoned)
	}
	return nil, false
}

// lockQueuePatience returns how long a caller with this context may wait in the lock queue.
func lockQueuePatience(ctx context.Context) time.Duration {
	if end, ok := ctx.Deadline(); ok {
		return min(lockQueueTime, time.Until(end)/2)
	}
	return lockQueueTime
}
