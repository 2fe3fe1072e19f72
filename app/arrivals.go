package app

import "sync"

// publishNotifier tells the consumers of an Inbox about its own publishes, sooner than a watch would.
type publishNotifier struct {
	mu     sync.Mutex
	queues map[chan<- struct{}]string
}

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

func (a *publishNotifier) announce(queue string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for c, wanted := range a.queues {
		if wanted == queue {
			trySignal(c)
		}
	}
}

func trySignal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
