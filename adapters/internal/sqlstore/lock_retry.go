package sqlstore

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// maxWait is how long a transaction waits for locks (STO-1).
const maxWait = 5 * time.Second

// These constants determine how long a process sleeps between attempts to take the lock. The first
// delay is about as long as a transaction, because usually just one other process holds the lock.
// If the lock is still taken, many processes probably compete for it, so the delay then doubles
// with each attempt. Waking up is expensive, and frequent attempts would take processor time from
// the lock's holder. The cap on the delay falls as a process waits, so that those that have waited
// longest try most often (STO-8). The process at the head of the lock queue always uses firstDelay.
const (
	firstDelay     = 3 * time.Millisecond
	longDelay      = 100 * time.Millisecond // the cap when the wait begins
	shortDelay     = 8 * time.Millisecond   // the lowest cap, which applies after delayDecayTime
	delayDecayTime = 300 * time.Millisecond
)

// retryDelay returns the mean time to sleep before the next attempt to take the lock. attempts is
// the number of failed attempts, at least 1, and waited is the total wait so far. The delay doubles
// with each attempt, up to a cap. The cap falls linearly from longDelay over delayDecayTime, but
// not below shortDelay.
func retryDelay(attempts int, waited time.Duration) time.Duration {
	bound := max(shortDelay, longDelay-min(waited, delayDecayTime)/(delayDecayTime/longDelay))
	return min(bound, firstDelay<<min(attempts-1, 10))
}

// lockWaiter tracks one transaction's wait for locks. All its attempts together may take maxWait.
// Creating or converting a database starts a new wait.
type lockWaiter struct {
	store      *Store
	begun      time.Time
	joinsQueue bool // wait in the lock queue after the first failure
	hasWaited  bool // an attempt has found the lock taken
	reported   bool // the user has been told about the wait for a vacuum or the like
}

func (s *Store) newLockWaiter() *lockWaiter { return &lockWaiter{store: s, begun: time.Now()} }

// retry calls try until it succeeds, fails with a code other than Busy, or the time is up. A failed
// try must have no effect. Time spent waiting for another process's long work, such as a vacuum,
// does not count.
func (w *lockWaiter) retry(ctx context.Context, op string, try func() error) error {
	var atHead bool // this process is at the head of the lock queue
	for attempts := 1; ; attempts++ {
		err := try()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || w.store.classify(err) != domain.Busy {
			return w.store.describeError(ctx, op, err)
		}

		w.hasWaited = true
		waited := time.Since(w.begun)
		behindLongWork := waited > longWorkCheckDelay && w.blockedByLongWork(ctx)
		if behindLongWork { // this time does not count toward maxWait
			waited = longWorkCheckDelay
			w.begun = time.Now().Add(-waited)
		}
		if waited > maxWait {
			return w.store.busyError(op, err)
		}

		if attempts == 1 && w.joinsQueue {
			var leave func()
			leave, atHead = w.store.joinLockQueue(ctx)
			if atHead {
				defer leave()
				continue
			}
		}

		mean := retryDelay(attempts, waited)
		switch {
		case behindLongWork:
			mean = longDelay
		case atHead:
			mean = firstDelay
		}
		if end, ok := ctx.Deadline(); ok { // leave time for several attempts
			mean = max(min(mean, time.Until(end)/4), time.Millisecond)
		}
		timer := time.NewTimer(mean/2 + rand.N(mean))
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return deadlineError(ctx, op, w.store.path)
		}
	}
}

// acquireWriterSlot waits until no other goroutine writes through this store, which is cheaper than
// competing for the file's lock. The caller frees the slot by receiving from writerSlot.
func (w *lockWaiter) acquireWriterSlot(ctx context.Context) error {
	select {
	case w.store.writerSlot <- struct{}{}:
		return nil
	default:
	}

	timeout := time.NewTicker(maxWait)
	defer timeout.Stop()
	for {
		select {
		case w.store.writerSlot <- struct{}{}:
			return nil
		case <-ctx.Done():
			return deadlineError(ctx, "write to", w.store.path)
		case <-timeout.C:
			if !w.blockedByMaintenance(ctx) {
				return w.store.busyError("write to", nil)
			}
		}
	}
}
