package outbox

import (
	"context"
	"errors"
	"slices"

	"github.com/tundish-go/tundish/ports/storage"
)

// maxSweepTimeouts is the number of timeouts in a row after which a worker's sweep leaves a workspace.
const maxSweepTimeouts = 2

// These errors end a worker's sweep early.
var (
	errSweepStalled  = errors.New("the ledger does not answer")
	errSweepComplete = errors.New("the sweep is back where it began")
)

// startSweeps starts a sweep for each workspace of the worker's routes that has a ledger and entries in
// error that are not stale, and then records a heartbeat. Workspaces that did not answer last time
// have their own slots.
func (w *worker) startSweeps(ctx context.Context) {
	defer w.recordHeartbeat(ctx)
	if w.s.ledger == nil && !slices.ContainsFunc(w.routes, func(r Route) bool { return r.Ledger != nil }) {
		return
	}

	workspaces := map[string]bool{}
	err := w.s.forEachEntry(ctx, storage.EntryQuery{Status: StatusError}, func(e Entry) error {
		if route, _ := w.s.findRoute(w.routes, e.WorkspaceID); route.Ledger != nil && !e.Stale(w.s.now()) {
			workspaces[e.WorkspaceID] = true
		}
		return nil
	})
	if err != nil && ctx.Err() == nil {
		w.s.log.Warn("the entries in error could not be read", "err", err)
	}

	for workspace := range workspaces {
		pool, other := w.upkeep.sweeps, w.upkeep.stalledSweeps
		if _, stalled := w.upkeep.sweepStops.Load(workspace); stalled {
			pool, other = other, pool
		}
		if !other.has(workspace) {
			pool.start(ctx, workspace, func() { w.sweepUntilStalled(ctx, workspace) })
		}
	}
}

// sweepUntilStalled sweeps a workspace, but leaves it after maxSweepTimeouts. Its next sweep begins
// behind those entries and wraps around, so that they hide no others (OUT-14.7).
func (w *worker) sweepUntilStalled(ctx context.Context, workspace string) {
	stop, _ := w.upkeep.sweepStops.LoadAndDelete(workspace)
	begin, _ := stop.(int64)
	route, timeouts := w.s.routeOrDefault(workspace), 0
	sweepOne := func(e Entry) (Sweep, error) {
		if e.Stale(w.s.now()) {
			return Sweep{}, nil
		}

		asked := w.s.clock.Elapsed()
		done, err := w.s.sweepEntryByLedger(ctx, route, e)
		timeouts++
		if timedOut := done.Indeterminate > 0 && w.s.clock.Elapsed()-asked >= w.s.config.ProbeTimeout; !timedOut {
			timeouts = 0
		}
		if timeouts == maxSweepTimeouts {
			w.upkeep.sweepStops.Store(workspace, e.Seq)
			return done, errSweepStalled
		}
		return done, err
	}

	_, err := w.s.sweep(ctx, entriesInError(workspace, begin), sweepOne)
	if err == nil && begin > 0 {
		_, err = w.s.sweep(ctx, entriesInError(workspace, 0), func(e Entry) (Sweep, error) {
			if e.Seq > begin {
				return Sweep{}, errSweepComplete
			}
			return sweepOne(e)
		})
	}
	if err != nil && !errors.Is(err, errSweepComplete) && ctx.Err() == nil {
		w.s.log.Warn("a sweep failed", "workspace", workspace, "err", err)
	}
}
