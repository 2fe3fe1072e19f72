package app

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// publishNotifier wakes the consumers of an Inbox when their queue has a new item.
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

// wantedQueues returns the queues that have listeners.
func (a *publishNotifier) wantedQueues() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Compact(slices.Sorted(maps.Values(a.queues)))
}

// announceForeignPublishes announces the items of other processes until ctx ends, if the store reports
// their writes. One call serves all consumers, and wakes only those whose queue has changed (LIB-2.11).
func (in *Inbox) announceForeignPublishes(ctx context.Context) {
	reportWrites := private.StoreOf(in.store).ReportWrites
	if reportWrites == nil {
		return
	}
	announced := map[string]int64{} // the newest id of each queue
	announceChanged := func(r storage.Reader) error {
		for _, queue := range in.notifier.wantedQueues() {
			newest, err := r.Newest(queue)
			if err != nil {
				return err
			}
			if newest != announced[queue] {
				announced[queue] = newest
				in.notifier.announce(queue)
			}
		}
		return nil
	}
	reportWrites(ctx, func() { _ = in.store.View(ctx, announceChanged) }) // consumers meet any error when they poll
}

// trySignal sends on c unless that would block.
func trySignal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
