package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// pausePerForeignHook keeps the cost of a worker flat, however many hooks wait for other workers (OUT-7.12).
const pausePerForeignHook = 10 * time.Millisecond

// dueHooks is what a worker has found among the delivered records whose OnDelivered hook is due.
type dueHooks struct {
	runnable        []storage.DeliveredRecord // at most maxHooksPerTick
	hasExpiredClaim bool                      // another worker's claim has expired, but has not been observed long enough
	pause           time.Duration             // how long to wait before the next search; zero if any hook is for this worker
}

// scanHooks returns the hooks that may run now, unless the last search has asked for a pause.
func (w *worker) scanHooks(r storage.OutboxReader, now time.Time) ([]storage.DeliveredRecord, error) {
	if w.s.clock.Elapsed() < w.nextHookScan {
		return nil, nil
	}
	due, err := w.s.findDueHooks(r, w.routes, now, w.upkeep.hooks.has)
	if err != nil {
		return nil, err
	}
	w.nextHookScan = w.s.clock.Elapsed() + due.pause
	return due.runnable, nil
}

// findDueHooks searches for hooks that may run now. It skips the records of workspaces that no route matches, because
// another worker may have a hook to run for them, and those that it leaves for a worker with a hook. The hooks of
// lanes that are busy with other hooks are observed, but left out.
func (s *Service) findDueHooks(r storage.OutboxReader, routes []Route, now time.Time, busy func(outbox.Lane) bool) (dueHooks, error) {
	before, left := s.lastHookFacts()
	isUncovered := func(r Route) bool { return !left.Cover(r.Workspace, now) }
	if !slices.ContainsFunc(routes, isUncovered) {
		return dueHooks{}, nil // many hooks may be due, and none is for this worker
	}

	elapsed := s.clock.Elapsed()
	soon := now.Add(s.config.HookTakeoverDelay()) // claims are observed before they expire
	beyond := now.Add(s.config.LongestHookDelay())

	// A page of results may hold only hooks that this worker cannot run. So the limit is doubled
	// until the page has a runnable hook, or there are no more records.
	for limit := maxHooksPerTick; ; limit *= 2 {
		records, err := r.DueHooks(soon, beyond, limit)
		if err != nil {
			return dueHooks{}, err
		}
		isLastPage := len(records) < limit
		seen := map[string]outbox.Observation{}
		if !isLastPage { // the claims behind this page stay observed
			maps.Copy(seen, before)
		}

		var due dueHooks
		var hasOwn, hasLeft bool
		for _, record := range records {
			if left.Match(record.Entry.WorkspaceID, now) {
				hasLeft = true
				continue
			}
			if _, ok := s.findRoute(routes, record.Entry.WorkspaceID); !ok {
				continue
			}
			hasOwn = true
			observation, isFree := s.config.ObserveHook(before[record.Entry.ID], record.HookOwner, record.HookUntil, now, elapsed)
			seen[record.Entry.ID] = observation
			switch {
			case busy(record.Entry.Lane()):
			case isFree:
				due.runnable = append(due.runnable, record)
			case s.config.HookDue(record.HookOwner, record.HookUntil, now):
				due.hasExpiredClaim = true
			}
		}
		// Only a worker without a hook leaves any. It would merely mark the later ones as done, and that can wait.
		if len(due.runnable) == 0 && !isLastPage && !hasLeft {
			continue
		}

		due.runnable = due.runnable[:min(len(due.runnable), maxHooksPerTick)]
		if !hasOwn {
			due.pause = s.pauseAfterForeignHooks(len(records), hasLeft)
		}
		s.storeHookObservations(seen)
		return due, nil
	}
}

// pauseAfterForeignHooks returns how long to wait after a search whose records were all for other workers. hasLeft
// reports that this worker has left one of them for a worker with a hook.
func (s *Service) pauseAfterForeignHooks(records int, hasLeft bool) time.Duration {
	if hasLeft {
		return s.config.ParkedSweepInterval
	}
	return time.Duration(records) * pausePerForeignHook
}

func (s *Service) storeHookObservations(seen map[string]outbox.Observation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hookObservations = seen
}

// lastHookFacts returns the claims as they were last seen, and the routes that were last read from the store.
func (s *Service) lastHookFacts() (map[string]outbox.Observation, outbox.HookRoutes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hookObservations, s.hookRoutes
}
