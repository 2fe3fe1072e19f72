package outbox

import (
	"context"
	"time"
)

// exitPatience is how long a stopping worker waits for the store to record its exit. Without that record, the worker
// merely seems to run for another minute.
const exitPatience = 2 * time.Second

// recordHeartbeat stores the current time, which shows that the worker is running.
func (w *worker) recordHeartbeat(ctx context.Context) {
	w.hasHeartbeat.Store(true) // even a write that fails may be stored
	if err := w.s.store.Count(ctx, nil, w.heartbeatSlot.Beat(w.s.now())); err != nil && ctx.Err() == nil {
		w.s.log.Warn("the worker's heartbeat could not be stored", "err", err)
	}
}

// recordExit withdraws the worker's heartbeat. Call it after shutDown, so that no heartbeat can follow (OUT-22.12).
func (w *worker) recordExit(ctx context.Context) {
	if !w.hasHeartbeat.Load() {
		return
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), exitPatience)
	defer cancel()
	if err := w.s.store.Count(ctx, nil, w.heartbeatSlot.Exit(w.s.now())); err != nil {
		w.s.log.Warn("the worker's exit could not be stored", "err", err)
	}
}
