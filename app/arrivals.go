package app

import "sync"

// arrivals tells the consumers of an Inbox about its own publishes, sooner than a watch would.
type arrivals struct {
	mu     sync.Mutex
	queues map[chan<- struct{}]string
}

func (a *arrivals) listen(c chan<- struct{}, queue string) (stop func()) {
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

func (a *arrivals) announce(queue string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for c, wanted := range a.queues {
		if wanted == queue {
			nudge(c)
		}
	}
}

func nudge(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
