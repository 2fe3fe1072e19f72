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

// free returns the number of free slots. The caller holds the mutex.
func (w *worker) free() int {
	return max(0, min(w.s.config.Workers-w.quick, outbox.MaxInFlight-len(w.busy)))
}

// share returns the route that a lane counts for, or an empty string if there is only
// one.
func (w *worker) share(lane outbox.Lane) string {
	if len(w.routes) < 2 {
		return ""
	}
	route, _ := w.s.route(w.routes, lane.Workspace)
	return "route " + route.Workspace
}

// crowded reports whether a lane's workspace or route already uses its share of the
// slots.
func (w *worker) crowded(lane outbox.Lane) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.load.Admits(lane.Workspace, w.share(lane))
}

// enqueue lets lanes wait for a slot. More says that there are others in the store.
func (w *worker) enqueue(lanes []outbox.Lane, more bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue, w.more = lanes, more
}

// dequeue returns waiting lanes for the free slots, each workspace and route within
// its share. A lane waits once for each new entry, so it drops those that have had their
// action. Look says that the store may have more.
func (w *worker) dequeue() (lanes []outbox.Lane, look bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue, w.fresh = append(w.fresh, w.queue...), nil
	slots := w.free()
	if slots > 0 {
		load := w.load.Clone()
		w.slowLast()
		w.queue = slices.DeleteFunc(w.queue, func(lane outbox.Lane) bool {
			if w.busy[lane] || w.served[lane] || slices.Contains(lanes, lane) {
				return true
			}
			if len(lanes) == slots || !load.Admits(lane.Workspace, w.share(lane)) {
				return false
			}
			load.Add(lane.Workspace, w.share(lane), 1)
			lanes = append(lanes, lane)
			return true
		})
	}
	return lanes, len(lanes) == 0 && len(w.queue) == 0 && w.more
}

// slowLast lets other lanes pass those whose workspace or route has more jobs than the pool has
// slots. When many of these time out together, the next ones would fill the pool again and again.
// The caller holds the mutex.
func (w *worker) slowLast() {
	if len(w.busy) <= w.s.config.Workers {
		return
	}
	workspaces, routes := map[string]int{}, map[string]int{}
	for lane := range w.busy {
		workspaces[lane.Workspace]++
		routes[w.share(lane)]++
	}
	delete(routes, "") // the only route
	var others, slow []outbox.Lane
	for _, lane := range w.queue {
		if max(workspaces[lane.Workspace], routes[w.share(lane)]) > w.s.config.Workers {
			slow = append(slow, lane)
		} else {
			others = append(others, lane)
		}
	}
	w.queue = append(others, slow...)
}

// nudge tells the workers of this Service to work on a lane before their next tick.
func (s *Service) nudge(lane outbox.Lane) {
	s.mu.Lock()
	workers := slices.Collect(maps.Keys(s.workers))
	s.mu.Unlock()
	for _, w := range workers {
		if route, ok := w.wants(lane); ok && route.Deliverer != nil {
			w.mu.Lock()
			w.fresh = append(w.fresh, lane)
			w.wakeUp()
			w.mu.Unlock()
		}
	}
}

// laneWaits reports whether a lane waits for a slot.
func (w *worker) laneWaits() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.more || len(w.queue) > 0
}

// wakeUp makes the worker look for work. The caller holds the mutex.
func (w *worker) wakeUp() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// wants returns the route of a lane. Ok is false if the lane cannot have an action in
// this tick.
func (w *worker) wants(lane outbox.Lane) (Route, bool) {
	route, ok := w.s.route(w.routes, lane.Workspace)
	if !ok {
		return Route{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return route, !w.busy[lane] && !w.served[lane]
}

// start runs the action of a lane in a goroutine. A slow job leaves the pool, so that
// others can start (OUT-3).
func (w *worker) start(ctx, hard context.Context, lane outbox.Lane) {
	route, _ := w.s.route(w.routes, lane.Workspace)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.busy[lane], w.served[lane] = true, true
	w.load.Add(lane.Workspace, w.share(lane), 1)
	w.quick++
	w.wg.Go(func() {
		p := &slot{w: w}
		slow := time.AfterFunc(outbox.SlowAfter, func() { p.change(func() { p.slow = true }) })
		delivered := w.serve(ctx, hard, lane, route, p)
		slow.Stop()
		p.change(func() { p.over = true })
		w.leave(lane, delivered)
	})
}

// leave frees the lane of a job that is over. After a delivery, the lane's next entry
// need not wait for the tick, but a scan finds it behind those that have waited longer.
func (w *worker) leave(lane outbox.Lane, delivered bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.busy, lane)
	w.load.Add(lane.Workspace, w.share(lane), -1)
	if delivered && w.follows {
		delete(w.served, lane)
		w.news = true
	}
	w.slotFreed()
}

// slotFreed makes the worker start a lane that waits. The caller holds the mutex.
func (w *worker) slotFreed() {
	if w.news || w.more || len(w.queue) > 0 {
		w.wakeUp()
	}
}

// serve takes a lane and runs its action.
func (w *worker) serve(ctx, hard context.Context, lane outbox.Lane, route Route, p *slot) (delivered bool) {
	taken := p.write()
	j, recovered, err := w.s.take(ctx, lane, route)
	taken()
	if err != nil && ctx.Err() == nil {
		w.s.log.Warn("a lane could not be taken", "workspace", lane.Workspace, "session", lane.Session, "err", err)
	}
	var done settlement
	if err == nil && j != nil {
		j.slot = p
		done = j.run(hard)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.done.Recovered += recovered
	switch {
	case err != nil || j == nil:
		return false
	case j.action == outbox.StartSend:
		w.done.Sent++
	default:
		w.done.Verified++
	}
	if done.finished {
		w.done.Delivered++
	}
	return done.finished
}

// startUpkeep starts the work that does not belong to a lane: hooks that are due, and
// next to them, sweeps and the deletion of old records. Each runs at most once at a
// time, and neither delays the other or a tick.
func (w *worker) startUpkeep(ctx context.Context, found scanResult) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(found.hooks) > 0 && !w.hooking {
		w.hooking = true
		w.wg.Go(func() {
			w.s.hooks(ctx, found.hooks)
			w.mu.Lock()
			defer w.mu.Unlock()
			w.hooking = false
		})
	}
	elapsed := w.s.clock.Elapsed()
	sweep := elapsed-w.swept >= w.s.config.ParkedSweepInterval
	if w.upkeep {
		return
	}
	back := w.s.returned()
	if !found.forget && !sweep && len(back) == 0 {
		return
	}
	w.upkeep = true
	if sweep {
		w.swept = elapsed
	}
	w.wg.Go(func() {
		w.cleanUp(ctx, found.forget, back, sweep)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.upkeep = false
	})
}

// cleanUp deletes old records, and sweeps.
func (w *worker) cleanUp(ctx context.Context, forget bool, back []string, sweep bool) {
	if forget {
		if _, err := w.s.store.Forget(ctx, w.s.now().Add(-w.s.config.DedupeTTL), forgetATick); err != nil && ctx.Err() == nil {
			w.s.log.Warn("old records could not be deleted", "err", err)
		}
	}
	for _, workspace := range back {
		if _, err := w.s.SweepWorkspaceUnverifiable(ctx, workspace); err != nil {
			w.s.reachAgain(workspace) // the next tick tries again
			if ctx.Err() == nil {
				w.s.log.Warn("a sweep failed", "workspace", workspace, "err", err)
			}
		}
	}
	if sweep {
		w.s.sweepAll(ctx, w.routes)
	}
}
