package storage

import "sync/atomic"

// A waiter's topic is the name of a queue, or one of these, which no queue can have.
const (
	AnyQueue    = " any"    // a new item or message in any queue
	OutboxTopic = " outbox" // a new prompt
)

// Wakeup says why a [Waiter] should look at the store. It is only a hint: the look may find nothing.
type Wakeup byte

// The values of Wakeup. All but Registered end the wait.
const (
	Added      Wakeup = 'a' // an item or a prompt was committed
	Due        Wakeup = 'd' // a scheduled message was committed, and is due already
	Expected   Wakeup = 'e' // a caller's transaction is about to commit such a message
	Registered Wakeup = 'r' // other processes know of the waiter from now on, but did not before
)

// Waiter receives the wake-ups of [Capabilities.Await].
type Waiter struct {
	Topic string
	// Group names the waiters that compete for the same items, such as the consumers of one subscription. An item
	// wakes one process of each group, and all waiters that have none.
	Group string
	// IsFull is set while the waiter has no room for an item. Its wake-up then goes to another of its group.
	IsFull atomic.Bool

	wakeups chan Wakeup
}

// NewWaiter returns a waiter that does not wait yet.
func NewWaiter(topic, group string) *Waiter {
	return &Waiter{Topic: topic, Group: group, wakeups: make(chan Wakeup, 2)}
}

// Wakeups returns the channel of the waiter's wake-ups.
func (w *Waiter) Wakeups() <-chan Wakeup { return w.wakeups }

// Wake is called by the store, and never blocks. Registered is left out if another wake-up is still unread, so there is
// always room for the one that ends the wait. Calls must not overlap.
func (w *Waiter) Wake(why Wakeup) {
	if why == Registered && len(w.wakeups) > 0 {
		return
	}
	select {
	case w.wakeups <- why:
	default:
	}
}
