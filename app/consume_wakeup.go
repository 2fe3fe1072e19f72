package app

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/ports/storage"
)

// wakeups is what a consumer knows about the store's hints, which let it look before its next poll (PG-11.2).
type wakeups struct {
	waiter        *storage.Waiter
	awaitingSince time.Time // zero unless the store owes the waiter a wake-up
	wasWoken      bool      // an item is probably there, so the next turn needs no poll
	expectedSince time.Time // when a message of a caller's transaction was announced; zero once it has arrived
}

// awaitTimer fires when the consumer should ask for a wake-up. It is nil unless the consumer is free to take an
// item, and has found none.
func (c *consumerRun) awaitTimer(ctx context.Context) <-chan time.Time {
	isIdle := !c.mayHaveItems && c.running < c.Workers && ctx.Err() == nil && !c.isHeldByFilter()
	if c.in.store.Await == nil || !c.awaitingSince.IsZero() || !isIdle {
		return nil
	}
	return time.After(max(jobs.IdleBeforeAwait, time.Until(c.restUntil)))
}

func (c *consumerRun) recordWakeup(why storage.Wakeup) {
	c.mayHaveItems = true
	if why == storage.Registered {
		return
	}

	waited := time.Since(c.awaitingSince)
	c.awaitingSince = time.Time{}
	if why == storage.Expected {
		c.expectedSince = time.Now()
		return
	}
	c.hasDue = c.hasDue || why == storage.Due
	if jobs.TrustsWakeup(waited) {
		c.wasWoken, c.restUntil = c.running < c.Workers, time.Time{}
	}
}

// nextLook returns when the consumer should look for the messages of callers' transactions. ok is false if it expects none.
func (c *consumerRun) nextLook() (pause time.Duration, ok bool) {
	if pause, ok = c.in.notifier.nextLook(c.bound.Subscription.Rules.Queue); ok || c.expectedSince.IsZero() {
		return pause, ok
	}
	return jobs.NextLook(time.Since(c.expectedSince))
}

// recordArrival notes that workers have taken n items of the queue, which may be the expected messages.
func (c *consumerRun) recordArrival(queue string, n int) {
	c.expectedSince = time.Time{}
	c.in.notifier.arrived(queue, n)
}
