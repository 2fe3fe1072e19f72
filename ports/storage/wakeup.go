package storage

import "sync/atomic"

// A waiter's topic is either a queue name or one of these constants, which are not valid queue names.
const (
	AnyQueue    = " any"    // a new item or message in any queue
	OutboxTopic = " outbox" // a new prompt
)

// Wakeup is the reason why a [Waiter] should check the store. It is only a hint, so the check may find nothing.
type Wakeup byte

// The values of Wakeup. Every value except Registered ends the wait.
const (
	Added      Wakeup = 'a' // an item or a prompt was committed
	Due        Wakeup = 'd' // a scheduled message was committed and is already due
	Expected   Wakeup = 'e' // a caller's transaction is about to commit such a message
	Registered Wakeup = 'r' // the waiter has just become visible to other processes
)

// Waiter receives the wake-ups requested with [Capabilities.Await].
type Waiter struct {
	Topic string
	// Group names the waiters that compete for the same items, such as the consumers of one subscription. A new item
	// wakes one process in each group, as well as every waiter without a group.
	Group string
	// IsFull is set while the waiter has no room for an item. Its wake-up then goes to another waiter in its group.
	IsFull atomic.Bool

	wakeups chan Wakeup
}

// NewWaiter returns a waiter that has not started waiting.
func NewWaiter(topic, group string) *Waiter {
	return &Waiter{Topic: topic, Group: group, wakeups: make(chan Wakeup, 2)}
}

// Wakeups returns the channel on which the waiter receives wake-ups.
func (w *Waiter) Wakeups() <-chan Wakeup { return w.wakeups }

// Wake is called by the store and never blocks. It drops Registered if another wake-up is still unread, so that there
// is always room for the wake-up that ends the wait. It must not be called concurrently.
func (w *Waiter) Wake(why Wakeup) {
	if why == Registered && len(w.wakeups) > 0 {
		return
	}
	select {
	case w.wakeups <- why:
	default:
	}
}
