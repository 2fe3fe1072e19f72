package app

import "sync"

// publishNotifier wakes the consumers of an Inbox when the same Inbox publishes to their queue.
// This is faster than waiting for the store's watch to notice the change.
type publishNotifier struct {
	mu     sync.Mutex
	queues map[chan<- struct{}]string // the queue of each listener; guarded by mu
}

// listen signals c after each publish to queue, until stop is called.
func (a *publishNotifier) listen(c chan<- struct{}, queue string) (stop func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.queues == nil {
		a.queues = map[chan<- struct{}]string{}
	}
	a.queues[c] = queue
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.queues, c)
	}
}

// announce signals the listeners of a queue, without blocking.
func (a *publishNotifier) announce(queue string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for c, wanted := range a.queues {
		if wanted == queue {
			trySignal(c)
		}
	}
}

// trySignal sends on c unless that would block.
func trySignal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
