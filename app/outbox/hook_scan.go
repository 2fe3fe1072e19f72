package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// dueHooks is what a worker has found among the delivered records whose OnDelivered hook is due.
type dueHooks struct {
	runnable        []storage.DeliveredRecord // at most maxHooksPerTick
	hasExpiredClaim bool                      // another worker's claim has expired, but has not been observed long enough
}

// findDueHooks searches the workspaces of hookWorkspaces for hooks that may run now. The hooks of lanes that are busy
// with other hooks are observed, but left out.
func (s *Service) findDueHooks(r storage.OutboxReader, routes []Route, now time.Time, busy func(outbox.Lane) bool) (dueHooks, error) {
	before, left := s.lastHookFacts()
	workspaces, hasAny := hookWorkspaces(routes, left, now)
	if !hasAny {
		return dueHooks{}, nil
	}

	elapsed := s.clock.Elapsed()
	soon := now.Add(s.config.HookTakeoverDelay()) // claims are observed before they expire
	beyond := now.Add(s.config.LongestHookDelay())

	// A page of results may hold only hooks that this worker cannot run yet. So the limit is doubled
	// until the page has a runnable hook, or there are no more records.
	for limit := maxHooksPerTick; ; limit *= 2 {
		records, err := r.DueHooks(workspaces, soon, beyond, limit)
		if err != nil {
			return dueHooks{}, err
		}
		isLastPage := len(records) < limit
		seen := map[string]outbox.Observation{}
		if !isLastPage { // the claims behind this page stay observed
			maps.Copy(seen, before)
		}

		var due dueHooks
		for _, record := range records {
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
		if len(due.runnable) == 0 && !isLastPage {
			continue
		}

		due.runnable = due.runnable[:min(len(due.runnable), maxHooksPerTick)]
		s.storeHookObservations(seen)
		return due, nil
	}
}

// hookWorkspaces selects the workspaces whose hooks a worker handles: those that one of its routes matches, except
// those that it leaves for a worker with a hook. hasAny is false if that leaves none (OUT-7.12).
func hookWorkspaces(routes []Route, left outbox.HookRoutes, now time.Time) (workspaces storage.WorkspaceFilter, hasAny bool) {
	if len(left) == 0 && slices.ContainsFunc(routes, Route.matchesAll) {
		return storage.WorkspaceFilter{}, true
	}

	for _, route := range routes {
		if !left.Cover(route.Workspace, now) {
			workspaces.Prefixes = append(workspaces.Prefixes, outbox.WorkspacePrefix(route.Workspace))
		}
	}
	workspaces.Wants = func(workspace string) bool {
		isRouted := slices.ContainsFunc(routes, func(route Route) bool { return route.Matches(workspace) })
		return isRouted && !left.Match(workspace, now)
	}
	return workspaces, len(workspaces.Prefixes) > 0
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
