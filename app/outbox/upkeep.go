package outbox

import (
	"context"
	"sync"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// upkeep is the background work of a worker. None of it delays a tick (OUT-3.4), and the trouble of one
// workspace or lane delays no other (OUT-3.9).
type upkeep struct {
	chores        *taskPool[string]      // by name; they wait for nothing but the store
	hooks         *taskPool[outbox.Lane] // delivered hooks that have failed, or whose worker has died
	sweeps        *taskPool[string]      // by workspace
	stalledSweeps *taskPool[string]      // likewise, for the workspaces in sweepStops
	sweepStops    sync.Map               // by workspace, the Seq of the entry at which timeouts have stopped its last sweep
}

func newUpkeep(wg *sync.WaitGroup, slots int) *upkeep {
	const chores = 3 // a slot for each name
	return &upkeep{
		chores: newTaskPool[string](wg, chores), hooks: newTaskPool[outbox.Lane](wg, slots),
		sweeps: newTaskPool[string](wg, slots), stalledSweeps: newTaskPool[string](wg, slots),
	}
}

// startUpkeep starts the background work that is due, except what is still running from an earlier tick.
func (w *worker) startUpkeep(ctx context.Context, found scanResult) {
	w.startHooks(ctx, found.hooks)
	if w.s.hasUnsettledHooks() {
		w.upkeep.chores.start(ctx, "settle hooks", func() { w.s.settleHooks(ctx) })
	}
	if found.hasExpiredRecords || len(found.resumable) > 0 {
		w.upkeep.chores.start(ctx, "tidy", func() { w.tidy(ctx, found) })
	}
	elapsed := w.s.clock.Elapsed()
	sweepDue := elapsed-w.lastSweep >= w.s.config.ParkedSweepInterval
	if sweepDue && w.upkeep.chores.start(ctx, "start sweeps", func() { w.runPeriodicChores(ctx) }) {
		w.lastSweep = elapsed
	}
}

// runPeriodicChores does the work that is due with each sweep.
func (w *worker) runPeriodicChores(ctx context.Context) {
	w.recordHookRoutes(ctx)
	w.findDueChecks(ctx)
	w.startSweeps(ctx)
}

// startHooks runs the due hooks of different lanes concurrently, and those of one lane in order.
func (w *worker) startHooks(ctx context.Context, due []storage.DeliveredRecord) {
	byLane := map[outbox.Lane][]storage.DeliveredRecord{}
	for _, record := range due {
		byLane[record.Entry.Lane()] = append(byLane[record.Entry.Lane()], record)
	}
	for lane, records := range byLane {
		w.upkeep.hooks.start(ctx, lane, func() { w.s.runDueHooks(ctx, records) })
	}
}

// tidy unparks workspaces after a failover, and deletes expired records.
func (w *worker) tidy(ctx context.Context, found scanResult) {
	for _, workspace := range found.resumable {
		w.s.resumeAfterFailover(ctx, workspace)
	}
	if !found.hasExpiredRecords {
		return
	}
	if _, err := w.s.store.Forget(ctx, w.s.now().Add(-w.s.config.DedupeTTL), maxDeletionsPerTick); err != nil && ctx.Err() == nil {
		w.s.log.Warn("old records could not be deleted", "err", err)
	}
}
