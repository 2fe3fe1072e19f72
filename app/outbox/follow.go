package outbox

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// listenEvery is the time between two questions whether a prompt has arrived.
const listenEvery = 100 * time.Millisecond

// listen makes the worker look for work whenever another process has accepted a prompt,
// until ctx ends (OUT-3.7). Errors are left to the next tick, which logs them.
func (w *worker) listen(ctx context.Context, store storage.OutboxWatched) {
	every := time.NewTicker(listenEvery)
	defer every.Stop()
	var seen int64
	for {
		select {
		case <-ctx.Done():
			return
		case <-every.C:
		}
		if last, err := store.LastSeq(ctx); err == nil && last != seen {
			seen = last
			w.mu.Lock()
			w.news = true
			w.wakeUp()
			w.mu.Unlock()
		}
	}
}

// follow starts the lanes that have become due since the last scan, if there may be some
// and a slot is free. The upkeep waits for the tick.
func (w *worker) follow(ctx, hard context.Context) {
	w.mu.Lock()
	look := w.news && w.free() > 0
	w.news = w.news && !look
	w.mu.Unlock()
	if !look {
		return
	}
	found, _ := w.scan(ctx) // the next tick tries again, and logs the error
	for _, lane := range found.lanes {
		w.start(ctx, hard, lane)
	}
}
