package outbox

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// fullWarningInterval is the least time between two warnings that a worker is full.
const fullWarningInterval = time.Minute

// warnIfFull logs a warning if a lane waits because the worker has reached its ceiling, or the lane's
// workspace or route has reached its share of that (OUT-3.10).
func (w *worker) warnIfFull() {
	w.mu.Lock()
	i := slices.IndexFunc(w.queue, func(lane outbox.Lane) bool { return !w.admits(lane) })
	if i < 0 || w.s.clock.Elapsed() < w.nextFullWarning {
		w.mu.Unlock()
		return
	}
	w.nextFullWarning = w.s.clock.Elapsed() + fullWarningInterval
	details := []any{"running", len(w.busy), "limit", w.load.Ceiling(), "workers", w.s.config.Workers}
	problem, remedy := "the worker is full", "raise the setting workers, or start another worker"
	if w.load.Free() > 0 {
		problem, details = "a workspace or its route uses its full share of the worker", append(details, "workspace", w.queue[i].Workspace)
	}
	w.mu.Unlock()
	if w.s.config.Workers == outbox.MaxInFlight {
		remedy = "start another worker"
	}
	w.s.log.Warn(problem+", so prompts wait; "+remedy, details...)
}
