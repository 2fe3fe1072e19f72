package outbox

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// maxQueue is how many more lanes a scan finds than there are free slots.
const maxQueue = 512

// freeSlots returns the number of free slots. The caller holds the mutex.
func (w *worker) freeSlots() int {
	return max(0, min(w.s.config.Workers-w.slotsInUse, outbox.MaxInFlight-len(w.busy)))
}

// routeKey returns the route that a lane counts for, or an empty string if there is only
// one.
func (w *worker) routeKey(lane outbox.Lane) string {
	if len(w.routes) < 2 {
		return ""
	}
	route, _ := w.s.findRoute(w.routes, lane.Workspace)
	return "route " + route.Workspace
}

// overShare reports whether a lane's workspace or route already uses its share of the
// slots.
func (w *worker) overShare(lane outbox.Lane) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.load.Admits(lane.Workspace, w.routeKey(lane))
}

// replaceQueue lets lanes wait for a slot. More says that there are others in the store.
func (w *worker) replaceQueue(lanes []outbox.Lane, more bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue, w.moreInStore = lanes, more
}

// dequeue returns waiting lanes for the free slots, each workspace and route within
// its share. A lane waits once for each new entry, so it drops those that have had their
// action. Look says that the store may have more.
func (w *worker) dequeue() (lanes []outbox.Lane, needsScan bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue, w.notified = append(w.notified, w.queue...), nil
	slots := w.freeSlots()
	if slots > 0 {
		load := w.load.Clone()
		w.moveSlowLanesLast()
		w.queue = slices.DeleteFunc(w.queue, func(lane outbox.Lane) bool {
			if w.busy[lane] || w.served[lane] || slices.Contains(lanes, lane) {
				return true
			}
			if len(lanes) == slots || !load.Admits(lane.Workspace, w.routeKey(lane)) {
				return false
			}
			load.Add(lane.Workspace, w.routeKey(lane), 1)
			lanes = append(lanes, lane)
			return true
		})
	}
	return lanes, len(lanes) == 0 && len(w.queue) == 0 && w.moreInStore
}

// moveSlowLanesLast lets other lanes pass those whose workspace or route has more jobs than the pool has
// slots. When many of these time out together, the next ones would fill the pool again and again.
// The caller holds the mutex.
func (w *worker) moveSlowLanesLast() {
	if len(w.busy) <= w.s.config.Workers {
		return
	}
	workspaces, routes := map[string]int{}, map[string]int{}
	for lane := range w.busy {
		workspaces[lane.Workspace]++
		routes[w.routeKey(lane)]++
	}
	delete(routes, "") // the only route
	var others, slow []outbox.Lane
	for _, lane := range w.queue {
		if max(workspaces[lane.Workspace], routes[w.routeKey(lane)]) > w.s.config.Workers {
			slow = append(slow, lane)
		} else {
			others = append(others, lane)
		}
	}
	w.queue = append(others, slow...)
}

// notifyWorkers tells the workers of this Service to work on a lane before their next tick.
func (s *Service) notifyWorkers(lane outbox.Lane) {
	s.mu.Lock()
	workers := slices.Collect(maps.Keys(s.workers))
	s.mu.Unlock()
	for _, w := range workers {
		if route, ok := w.routeIfEligible(lane); ok && route.Deliverer != nil {
			w.mu.Lock()
			w.notified = append(w.notified, lane)
			w.wakeUp()
			w.mu.Unlock()
		}
	}
}

// hasWaitingLanes reports whether a lane waits for a slot.
func (w *worker) hasWaitingLanes() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.moreInStore || len(w.queue) > 0
}

// wakeUp makes the worker look for work. The caller holds the mutex.
func (w *worker) wakeUp() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// routeIfEligible returns the route of a lane. Ok is false if the lane cannot have an action in
// this tick.
func (w *worker) routeIfEligible(lane outbox.Lane) (Route, bool) {
	route, ok := w.s.findRoute(w.routes, lane.Workspace)
	if !ok {
		return Route{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return route, !w.busy[lane] && !w.served[lane]
}

// startJob runs the action of a lane in a goroutine. A slow job leaves the pool, so that
// others can start (OUT-3).
func (w *worker) startJob(ctx, jobCtx context.Context, lane outbox.Lane) {
	route, _ := w.s.findRoute(w.routes, lane.Workspace)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.busy[lane], w.served[lane] = true, true
	w.load.Add(lane.Workspace, w.routeKey(lane), 1)
	w.slotsInUse++
	w.wg.Go(func() {
		poolSlot := &slot{w: w}
		slowTimer := time.AfterFunc(outbox.SlowAfter, func() { poolSlot.update(func() { poolSlot.slow = true }) })
		delivered := w.serveLane(ctx, jobCtx, lane, route, poolSlot)
		slowTimer.Stop()
		poolSlot.update(func() { poolSlot.finished = true })
		w.finishJob(lane, delivered)
	})
}

// finishJob frees the lane of a job that is over. After a delivery, the lane's next entry
// need not wait for the tick, but a scan finds it behind those that have waited longer.
func (w *worker) finishJob(lane outbox.Lane, delivered bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.busy, lane)
	w.load.Add(lane.Workspace, w.routeKey(lane), -1)
	if delivered && w.continuous {
		delete(w.served, lane)
		w.scanNeeded = true
	}
	w.wakeIfLanesWait()
}

// wakeIfLanesWait makes the worker start a lane that waits. The caller holds the mutex.
func (w *worker) wakeIfLanesWait() {
	if w.scanNeeded || w.moreInStore || len(w.queue) > 0 {
		w.wakeUp()
	}
}

// serveLane takes a lane and runs its action.
func (w *worker) serveLane(ctx, jobCtx context.Context, lane outbox.Lane, route Route, poolSlot *slot) (delivered bool) {
	endWrite := poolSlot.beginWrite()
	j, recovered, err := w.s.takeLane(ctx, lane, route)
	endWrite()
	if err != nil && ctx.Err() == nil {
		w.s.log.Warn("a lane could not be taken", "workspace", lane.Workspace, "session", lane.Session, "err", err)
	}
	var result eventResult
	if err == nil && j != nil {
		j.slot = poolSlot
		result = j.run(jobCtx)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.counts.Recovered += recovered
	switch {
	case err != nil || j == nil:
		return false
	case j.action == outbox.StartSend:
		w.counts.Sent++
	default:
		w.counts.Verified++
	}
	if result.delivered {
		w.counts.Delivered++
	}
	return result.delivered
}

// startUpkeep starts the work that does not belong to a lane: hooks that are due, and
// next to them, sweeps and the deletion of old records. Each runs at most once at a
// time, and neither delays the other or a tick.
func (w *worker) startUpkeep(ctx context.Context, found scanResult) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(found.hooks) > 0 && !w.hooksRunning {
		w.hooksRunning = true
		w.wg.Go(func() {
			w.s.runDueHooks(ctx, found.hooks)
			w.mu.Lock()
			defer w.mu.Unlock()
			w.hooksRunning = false
		})
	}
	elapsed := w.s.clock.Elapsed()
	sweepDue := elapsed-w.lastSweep >= w.s.config.ParkedSweepInterval
	if w.upkeepRunning {
		return
	}
	reconnected := w.s.takeReconnected()
	if !found.hasExpiredRecords && !sweepDue && len(reconnected) == 0 {
		return
	}
	w.upkeepRunning = true
	if sweepDue {
		w.lastSweep = elapsed
	}
	w.wg.Go(func() {
		w.runUpkeep(ctx, found.hasExpiredRecords, reconnected, sweepDue)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.upkeepRunning = false
	})
}

// runUpkeep deletes old records, and sweeps.
func (w *worker) runUpkeep(ctx context.Context, hasExpiredRecords bool, reconnected []string, sweepDue bool) {
	if hasExpiredRecords {
		if _, err := w.s.store.Forget(ctx, w.s.now().Add(-w.s.config.DedupeTTL), maxDeletionsPerTick); err != nil && ctx.Err() == nil {
			w.s.log.Warn("old records could not be deleted", "err", err)
		}
	}
	for _, workspace := range reconnected {
		if _, err := w.s.SweepWorkspaceUnverifiable(ctx, workspace); err != nil {
			w.s.requeueReconnected(workspace) // the next tick tries again
			if ctx.Err() == nil {
				w.s.log.Warn("a sweep failed", "workspace", workspace, "err", err)
			}
		}
	}
	if sweepDue {
		w.s.sweepAll(ctx, w.routes)
	}
}
