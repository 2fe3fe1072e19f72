package sqlstore

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// maxWait is how long a transaction waits for locks (STO-1).
const maxWait = 5 * time.Second

// How long a process sleeps before it asks for the lock again. The first pause is about
// as long as a transaction, because usually only one other process has the lock. Then
// it doubles, because there must be many others. To wake up costs a process more than
// to ask, so processes that ask often would take the processor from the one with the
// lock. The limit of the pause falls while a process waits, so that those who have
// waited longest ask most often (STO-8). The first process in the lock queue always
// uses the first pause.
const (
	firstDelay     = 3 * time.Millisecond
	longDelay      = 100 * time.Millisecond // the limit for a process that has just come
	shortDelay     = 8 * time.Millisecond   // the limit for a process that has waited for fade
	delayDecayTime = 300 * time.Millisecond
)

// retryDelay returns the average pause after a number of failed attempts, at least 1, and
// some time of waiting.
func retryDelay(attempts int, waited time.Duration) time.Duration {
	bound := max(shortDelay, longDelay-min(waited, delayDecayTime)/(delayDecayTime/longDelay))
	return min(bound, firstDelay<<min(attempts-1, 10))
}

// lockWaiter is how long one transaction may wait for locks, in all its attempts
// together. To create or convert a database takes extra time.
type lockWaiter struct {
	store      *Store
	begun      time.Time
	joinsQueue bool // join the lock queue
	reported   bool // it has reported that it waits for maintenance
}

func (s *Store) newLockWaiter() *lockWaiter { return &lockWaiter{store: s, begun: time.Now()} }

// retry calls try until it succeeds, fails for another reason than a lock, or the time
// is over. A failed try must leave nothing behind. Time during long work of others
// does not count.
func (w *lockWaiter) retry(ctx context.Context, op string, try func() error) error {
	var first bool // of the lock queue
	for attempts := 1; ; attempts++ {
		err := try()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || w.store.classify(err) != domain.Busy {
			return w.store.describeError(ctx, op, err)
		}
		waited := time.Since(w.begun)
		excused := waited > maintenanceNotice && w.blockedByLongWork(ctx)
		if excused {
			waited = maintenanceNotice
			w.begun = time.Now().Add(-waited)
		}
		if waited > maxWait {
			return w.store.busyError(op, err)
		}
		if attempts == 1 && w.joinsQueue {
			var leave func()
			if leave, first = w.store.joinLockQueue(ctx); first {
				defer leave()
				continue
			}
		}
		mean := retryDelay(attempts, waited)
		switch {
		case excused:
			mean = longDelay
		case first:
			mean = firstDelay
		}
		if end, ok := ctx.Deadline(); ok { // there must be time for several attempts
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

// acquireWriterSlot waits until no other goroutine of this store writes. This costs less than
// waiting for the file's lock.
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
