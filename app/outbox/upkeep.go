package outbox

import (
	"context"
	"sync"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/domain/outage"
	"github.com/tundish-go/tundish/ports/storage"
)

// restartSlots is how many workspaces restart their verifications at once. That keeps only the store
// busy, whose connections the sends need too.
const restartSlots = 2

// upkeep is the background work of a worker. None of it delays a tick (OUT-3.4), and the trouble of one
// workspace or lane delays no other (OUT-3.9).
type upkeep struct {
	chores        *taskPool[string]      // by name; they wait for nothing but the store
	hooks         *taskPool[outbox.Lane] // delivered hooks that have failed, or whose worker has died
	restarts      *taskPool[string]      // of verifications, by workspace
	staleChecks   *taskPool[string]      // by workspace
	sweeps        *taskPool[string]      // by workspace
	stalledSweeps *taskPool[string]      // likewise, for the workspaces in sweepStops
	sweepStops    sync.Map               // by workspace, the Seq of the entry at which timeouts have stopped its last sweep
}

func newUpkeep(wg *sync.WaitGroup, slots int) *upkeep {
	const chores = 3 // a slot for each name
	return &upkeep{
		chores: newTaskPool[string](wg, chores), hooks: newTaskPool[outbox.Lane](wg, slots), restarts: newTaskPool[string](wg, restartSlots),
		sweeps: newTaskPool[string](wg, slots), stalledSweeps: newTaskPool[string](wg, slots), staleChecks: newTaskPool[string](wg, restartSlots),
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
	for workspace, recovery := range w.s.takeRecoveries() {
		if !w.upkeep.restarts.start(ctx, workspace, func() { w.restartVerifications(ctx, workspace, recovery) }) {
			w.s.queueRecovery(workspace, recovery)
		}
	}
	elapsed := w.s.clock.Elapsed()
	sweepDue := elapsed-w.lastSweep >= w.s.config.ParkedSweepInterval
	if sweepDue && w.upkeep.chores.start(ctx, "start sweeps", func() { w.startSweeps(ctx); w.s.addIndexes(ctx) }) {
		w.lastSweep = elapsed
	}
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

// restartVerifications restarts the verifications that a recovery covers. It leaves stale entries to checkStaleEntries.
func (w *worker) restartVerifications(ctx context.Context, workspace string, recovery outage.Recovery) {
	route := w.s.routeOrDefault(workspace)
	var hasStale bool
	_, err := w.s.sweep(ctx, workspace, 0, func(e Entry) (Sweep, error) {
		cause := w.s.causeFor(e, recovery)
		if !cause.Covers(e.ID) {
			return Sweep{}, nil
		}
		if outage.IsStale(e, w.s.now()) {
			hasStale = true
			return Sweep{}, nil
		}

		done, err := w.s.restartVerification(ctx, route, e, w.s.skippedRepeats(route, e, cause))
		if err != nil {
			return Sweep{}, err
		}
		if done.Rearmed > 0 {
			w.s.recordRestart(e, cause)
		}
		return done, nil
	})
	if err != nil {
		w.s.queueRecovery(workspace, recovery) // the next tick tries again
		if ctx.Err() == nil {
			w.s.log.Warn("a sweep failed", "workspace", workspace, "err", err)
		}
		return
	}

	if hasStale {
		w.upkeep.staleChecks.start(ctx, workspace, func() { w.checkStaleEntries(ctx, workspace, recovery) })
	}
}
