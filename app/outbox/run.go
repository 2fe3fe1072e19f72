package outbox

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Round has the counts of a worker.
type Round struct {
	Sent      int `json:"sent"`      // sends that have ended, with any outcome
	Verified  int `json:"verified"`  // verifications that have ended
	Delivered int `json:"delivered"` // entries that were delivered
	Recovered int `json:"recovered"` // interrupted sends of dead workers
}

// Run delivers entries until ctx is cancelled. At every tick, it starts one action for
// each lane with a due entry. A new prompt, and the next one after a delivery, do not
// wait for the tick. D gets the entries of workspaces that no route matches.
// If d is nil, these are left to other workers. A tick of 0 means Config.Tick. After
// ctx is cancelled, Run starts nothing new. It waits for its sends for the time of the
// drain, cancels the rest, and stores the results. It returns when everything that it
// has started has ended (OUT-10).
//
// The error is nil in this case. If neither d nor any Route can deliver, Run returns an
// error with code Invalid at once. If a deliverer, verifier, ledger or hook still runs
// StopGrace after its context has ended, Run does not wait for it. The error then has
// code Deadline and names the code and its lane.
func (s *Service) Run(ctx context.Context, d Deliverer, tick time.Duration) (err error) {
	if tick <= 0 {
		tick = s.config.Tick
	}
	if err := s.requireDeliverer(d); err != nil {
		return err
	}
	w, jobCtx := s.newWorker(ctx, d)
	defer func() {
		w.shutDown(ctx, jobCtx)
		err = s.abandonedCallbacksError()
	}()
	w.continuous = true
	if store, ok := s.store.(storage.OutboxWatched); ok && tick > newEntryPollInterval {
		w.wg.Go(func() { w.pollForNewEntries(ctx, store) })
	}
	w.beginTick()
	if w.scanAndStart(ctx, jobCtx) == nil {
		s.recordHeartbeat(ctx)
	}
	for w.serveUntilNextTick(ctx, jobCtx, tick) {
		w.beginTick()
		_ = w.scanAndStart(ctx, jobCtx) // the error is logged, and the next tick tries again
	}
	return nil
}

// RunOnce runs one tick and waits for everything that it has started. If a worker seems
// to be dead, it first watches the leases that have ended for a third of their length.
// The error is from reading the store.
func (s *Service) RunOnce(ctx context.Context, d Deliverer) (Round, error) {
	if err := s.requireDeliverer(d); err != nil {
		return Round{}, err
	}
	w, jobCtx := s.newWorker(ctx, d)
	err := s.awaitTakeoverDelay(ctx, w.routes, true)
	if err == nil {
		w.beginTick()
		err = w.scanAndStart(ctx, jobCtx)
	}
	for err == nil && w.waitForSlot(ctx) {
		err = w.fillSlots(ctx, jobCtx)
	}
	w.shutDown(ctx, jobCtx)
	return w.counts, errors.Join(err, s.abandonedCallbacksError())
}

// DeliverOnce runs the action that is due in a lane, and reports whether there was one.
// If d is nil, the lane's route delivers. The end of ctx does not cancel a send or a
// verification. But if the store fails, it ends the attempts to store the outcome, and
// a worker verifies the entry later.
func (s *Service) DeliverOnce(ctx context.Context, workspaceID, sessionID string, d Deliverer) bool {
	route := s.routeOrDefault(workspaceID)
	if d != nil {
		route.Deliverer, route.Receiver = d, ""
	}
	if route.Deliverer == nil {
		return false
	}
	j, _, err := s.takeLane(ctx, outbox.Lane{Workspace: workspaceID, Session: sessionID}, route)
	if err != nil {
		s.log.Warn("a lane could not be taken", "workspace", workspaceID, "session", sessionID, "err", err)
	}
	if err != nil || j == nil {
		return false
	}
	j.callerCtx = ctx
	j.run(context.WithoutCancel(ctx))
	return true
}

// CancelSends cancels the running sends and verifications of Run, and so ends its
// drain. Their outcome is unknown.
func (s *Service) CancelSends() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for w := range s.workers {
		w.cancelJobs(errStopped)
	}
}

// requireDeliverer returns an error if nothing can deliver.
func (s *Service) requireDeliverer(d Deliverer) error {
	if d != nil || slices.ContainsFunc(s.routes, func(r Route) bool { return r.Deliverer != nil }) {
		return nil
	}
	return &domain.Error{Code: domain.Invalid, Text: "the outbox has nothing to deliver with", Remedy: "give a Deliverer, or a Route that has one"}
}

// routesWithFallback returns the routes, and one with d for all other workspaces.
func (s *Service) routesWithFallback(d Deliverer) []Route {
	routes := slices.Clone(s.routes)
	if d != nil {
		routes = append(routes, Route{Deliverer: d})
	}
	return routes
}

// worker is the state of one call of Run. Each lane has its own goroutine, and so has
// the upkeep, so that nothing delays the next tick.
type worker struct {
	s          *Service
	routes     []Route
	cancelJobs context.CancelCauseFunc // cancels sends
	wg         sync.WaitGroup
	wake       chan struct{} // a slot in the pool is free
	continuous bool          // a delivery lets its lane go on within the tick
	lastSweep  time.Duration // time of the last sweep

	mu            sync.Mutex
	busy          map[outbox.Lane]bool // lanes on which a goroutine works
	served        map[outbox.Lane]bool // lanes that had their action in this tick
	slotsInUse    int                  // jobs that are not slow yet
	load          outbox.Load          // of the lanes in busy
	queue         []outbox.Lane        // lanes of this tick that wait for a slot
	notified      []outbox.Lane        // lanes in which an entry is due since the last scan
	moreInStore   bool                 // the store may have more lanes
	scanNeeded    bool                 // a lane may have become due since the last scan
	hooksRunning  bool                 // hooks are running
	upkeepRunning bool                 // the other upkeep is running
	counts        Round
}

// newWorker returns a new worker, and a context that ends when its sends must be
// cancelled.
func (s *Service) newWorker(ctx context.Context, d Deliverer) (w *worker, jobCtx context.Context) {
	w = &worker{s: s, routes: s.routesWithFallback(d), wake: make(chan struct{}, 1), busy: map[outbox.Lane]bool{}}
	jobCtx, w.cancelJobs = context.WithCancelCause(context.WithoutCancel(ctx))
	w.lastSweep = s.clock.Elapsed()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.workers[w] = struct{}{}
	return w, jobCtx
}

// shutDown waits for all goroutines. If ctx was cancelled, they have the time of the drain.
func (w *worker) shutDown(ctx, jobCtx context.Context) {
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		w.wg.Wait()
	}()
	select {
	case <-finished:
	case <-ctx.Done():
		drain := time.NewTimer(max(w.s.drain, 0))
		defer drain.Stop()
		select {
		case <-finished:
		case <-drain.C:
			w.cancelJobs(errStopped)
		case <-jobCtx.Done():
		}
	}
	<-finished
	w.cancelJobs(errStopped)
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	delete(w.s.workers, w)
}

// beginTick starts a tick: every lane can have an action again.
func (w *worker) beginTick() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.served = map[outbox.Lane]bool{}
}

// serveUntilNextTick waits for the next tick. Meanwhile it starts lanes that wait for a slot. It
// returns false if ctx has ended.
func (w *worker) serveUntilNextTick(ctx, jobCtx context.Context, tick time.Duration) bool {
	next := time.NewTimer(tick)
	defer next.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case <-next.C:
			return ctx.Err() == nil
		case <-w.wake:
			_ = w.fillSlots(ctx, jobCtx)
			w.startNewlyDue(ctx, jobCtx)
		}
	}
}

// waitForSlot waits for a free slot if a lane needs one. It returns false if no lane
// does, or if ctx has ended.
func (w *worker) waitForSlot(ctx context.Context) bool {
	if !w.hasWaitingLanes() {
		return false
	}
	select {
	case <-w.wake:
		return true
	case <-ctx.Done():
		return false
	}
}

// fillSlots gives free slots to waiting lanes. It reads the store only if none are left
// from the last scan.
func (w *worker) fillSlots(ctx, jobCtx context.Context) error {
	lanes, needsScan := w.dequeue()
	if needsScan {
		return w.scanAndStart(ctx, jobCtx)
	}
	for _, lane := range lanes {
		w.startJob(ctx, jobCtx, lane)
	}
	return nil
}

// scanAndStart scans once, and starts the work that it has found.
func (w *worker) scanAndStart(ctx, jobCtx context.Context) error {
	found, err := w.scan(ctx)
	if err != nil {
		if ctx.Err() == nil {
			w.s.log.Warn("the store could not be read", "err", err)
		}
		return err
	}
	for _, lane := range found.lanes {
		w.startJob(ctx, jobCtx, lane)
	}
	w.startUpkeep(ctx, found)
	return nil
}
