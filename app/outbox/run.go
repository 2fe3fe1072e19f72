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

// Round counts what a call of [Service.RunOnce] has done.
type Round struct {
	Sent      int `json:"sent"`      // sends that have ended, with any outcome
	Verified  int `json:"verified"`  // verifications that have ended
	Delivered int `json:"delivered"` // entries that were delivered
	Recovered int `json:"recovered"` // interrupted sends of dead workers
}

// Run delivers entries until ctx is cancelled. At every tick, it starts one send or verification
// for each lane with a due entry. A new prompt, and the next prompt after a delivery, do not wait
// for the tick. A tick of 0 means Config.Tick.
//
// The deliverer d gets the entries of the workspaces that no route matches. If d is nil, those are
// left to other workers. If neither d nor any route can deliver, Run returns an error with code
// Invalid at once.
//
// After ctx is cancelled, Run starts nothing new. It waits up to Options.Drain for its sends,
// cancels the rest, and stores the results. It returns nil when everything that it has started has
// ended (OUT-10). The exception is a deliverer, verifier, ledger or hook that still runs StopGrace
// after its context has ended. Run does not wait for that, and returns an error with code Deadline
// that names it and its lane.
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

// RunOnce runs one tick, and waits for everything that it has started. If there are expired leases,
// it first observes them for a third of their length, to be sure that their workers are dead. It
// returns an error if the store cannot be read, or for a callback that does not return, as Run
// does.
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

// DeliverOnce runs the send or verification that is due in a lane, and reports whether there was
// one. If d is nil, the lane's route delivers.
//
// Cancelling ctx does not cancel the send or verification. It only ends the retries if the outcome
// cannot be stored; a worker then verifies the entry later.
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

// CancelSends cancels the running sends and verifications of Run, which cuts its drain short. The
// outcome of those sends is unknown.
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

// routesWithFallback returns the Service's routes, followed by one that gives all other workspaces
// to d, unless d is nil.
func (s *Service) routesWithFallback(d Deliverer) []Route {
	routes := slices.Clone(s.routes)
	if d != nil {
		routes = append(routes, Route{Deliverer: d})
	}
	return routes
}

// worker is the state of one call of Run or RunOnce. That call's goroutine scans the store and
// starts jobs. Each job and the upkeep run in goroutines of their own, so that nothing delays the
// next tick.
//
// Many methods take two contexts. Ctx is the caller's; once it ends, no new work starts. JobCtx
// outlives it by the drain, and cancels the jobs that are still running.
type worker struct {
	s          *Service
	routes     []Route
	cancelJobs context.CancelCauseFunc // ends jobCtx
	wg         sync.WaitGroup          // all goroutines that the worker has started
	wake       chan struct{}           // signals a free slot or a newly due lane
	continuous bool                    // true in Run: after a delivery, a lane may be served again in the same tick
	lastSweep  time.Duration           // on the monotonic clock

	mu            sync.Mutex           // guards the fields below, and those of each slot
	busy          map[outbox.Lane]bool // lanes with a running job
	served        map[outbox.Lane]bool // lanes that have had their job in this tick
	slotsInUse    int                  // running jobs that count against Config.Workers
	load          outbox.Load          // counts the lanes in busy
	queue         []outbox.Lane        // lanes from the last scan that wait for a slot
	notified      []outbox.Lane        // lanes from notifyWorkers, which go to the front of the queue
	moreInStore   bool                 // the last scan found more lanes than the queue holds
	scanNeeded    bool                 // a lane may have become due since the last scan
	hooksRunning  bool
	upkeepRunning bool
	counts        Round
}

// newWorker creates and registers a worker. JobCtx does not end with ctx, but only when the
// worker's running jobs must be cancelled.
func (s *Service) newWorker(ctx context.Context, d Deliverer) (w *worker, jobCtx context.Context) {
	w = &worker{s: s, routes: s.routesWithFallback(d), wake: make(chan struct{}, 1), busy: map[outbox.Lane]bool{}}
	jobCtx, w.cancelJobs = context.WithCancelCause(context.WithoutCancel(ctx))
	w.lastSweep = s.clock.Elapsed()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.workers[w] = struct{}{}
	return w, jobCtx
}

// shutDown waits for all goroutines of the worker, and unregisters it. Once ctx has ended, it waits
// for the drain and then cancels the jobs.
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

// beginTick makes every lane eligible for a job again.
func (w *worker) beginTick() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.served = map[outbox.Lane]bool{}
}

// serveUntilNextTick waits for the next tick. Meanwhile it starts jobs whenever a slot becomes free
// or a lane becomes due. It returns false if ctx has ended.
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

// waitForSlot blocks until a slot is free, and then returns true. It returns false if no lane is
// waiting for one, or if ctx has ended.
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

// fillSlots starts jobs for queued lanes in the free slots. It scans the store only if the queue
// has run empty.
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

// scanAndStart scans the store once, and starts the jobs and the upkeep that are due.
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
