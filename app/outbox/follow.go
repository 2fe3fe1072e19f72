package outbox

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// newEntryPollInterval is the time between two questions whether a prompt has arrived.
const newEntryPollInterval = 100 * time.Millisecond

// pollForNewEntries makes the worker look for work whenever another process has accepted a prompt,
// until ctx ends (OUT-3.7). Errors are left to the next tick, which logs them.
func (w *worker) pollForNewEntries(ctx context.Context, store storage.OutboxWatched) {
	ticker := time.NewTicker(newEntryPollInterval)
	defer ticker.Stop()
	var seenSeq int64
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if last, err := store.LastSeq(ctx); err == nil && last != seenSeq {
			seenSeq = last
			w.mu.Lock()
			w.scanNeeded = true
			w.wakeUp()
			w.mu.Unlock()
		}
	}
}

// startNewlyDue starts the lanes that have become due since the last scan, if there may be some
// and a slot is free. The upkeep waits for the tick.
func (w *worker) startNewlyDue(ctx, jobCtx context.Context) {
	w.mu.Lock()
	shouldScan := w.scanNeeded && w.freeSlots() > 0
	w.scanNeeded = w.scanNeeded && !shouldScan
	w.mu.Unlock()
	if !shouldScan {
		return
	}
	found, _ := w.scan(ctx) // the next tick tries again, and logs the error
	for _, lane := range found.lanes {
		w.startJob(ctx, jobCtx, lane)
	}
}
