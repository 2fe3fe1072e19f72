package outbox

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Limits for the upkeep of one tick (OUT-7).
const (
	hooksATick  = 100
	forgetATick = 500
)

// scanResult is what one scan of the store has found.
type scanResult struct {
	lanes  []outbox.Lane // lanes with work: first those of dead workers, then those that have waited longest
	hooks  []storage.DeliveredRecord
	forget bool
}

// scan reads everything that a tick needs in one snapshot.
func (w *worker) scan(ctx context.Context) (found scanResult, err error) {
	err = w.s.store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		now := w.s.now()
		leases, err := r.Leases()
		if err != nil {
			return err
		}
		if found.hooks, _, err = w.s.freeHooks(r, w.routes, now); err != nil {
			return err
		}
		if found.forget, err = r.Forgettable(now.Add(-w.s.config.DedupeTTL)); err != nil {
			return err
		}
		found.lanes, err = w.due(r, w.s.observeLeases(leases), now)
		return err
	})
	return found, err
}

// due returns lanes with work, at least as many as there are slots. First come those
// of dead workers, then those that have waited longest. Some must wait for a slot, or
// because their workspace or route uses its share.
func (w *worker) due(r storage.OutboxReader, dead []outbox.Lane, now time.Time) (found []outbox.Lane, err error) {
	held, err := heldWorkspaces(r)
	if err != nil {
		return nil, err
	}
	var lanes, crowded []outbox.Lane
	more := false
	admit := func(lane outbox.Lane) bool {
		switch {
		case !w.crowded(lane) && len(lanes) < maxQueue:
			lanes = append(lanes, lane)
		case len(lanes) == maxQueue:
			more = true
			return false
		case len(crowded) < maxQueue:
			crowded = append(crowded, lane)
		default:
			more = true
		}
		return true
	}
	defer func() {
		w.enqueue(append(lanes, crowded...), more)
		found, _ = w.dequeue()
	}()
	for _, lane := range dead {
		if _, ok := w.wants(lane); ok && !admit(lane) {
			return nil, nil
		}
	}
	dueErr := w.dueLanes(r, held, now, func(due storage.DueLane) bool {
		route, ok := w.wants(due.Lane)
		if !ok || route.Deliverer == nil {
			return true
		}
		var idle bool
		if idle, err = w.s.idle(r, due.Lane, route, held, now); err != nil || idle {
			return err == nil
		}
		return admit(due.Lane)
	})
	if err == nil {
		err = dueErr
	}
	return nil, err
}

// dueLanes yields the due lanes. If the store can, it leaves out the workspaces that are
// parked or have no route (OUT-3.8).
func (w *worker) dueLanes(r storage.OutboxReader, held map[string]bool, now time.Time, yield func(storage.DueLane) bool) error {
	beyond := now.Add(w.s.config.LongestDelay())
	filter, ok := r.(storage.DueFilter)
	if !ok {
		return r.DueLanes(now, beyond, yield)
	}
	return filter.DueLanesOf(func(workspace string) bool {
		route, _ := w.s.route(w.routes, workspace)
		return route.Deliverer != nil && !held[workspace]
	}, now, beyond, yield)
}

// idle reports whether a lane has nothing to do: its workspace is parked, or the first
// entry of its strict order blocks the others.
func (s *Service) idle(r storage.OutboxReader, lane outbox.Lane, route Route, held map[string]bool, now time.Time) (bool, error) {
	if held[lane.Workspace] {
		return true, nil
	}
	if route.Order != OrderStrict {
		return false, nil
	}
	head, ok, err := first(r, lane)
	return ok && !head.Interrupted() && !s.config.Due(head, now), err
}

// heldWorkspaces returns the parked workspaces.
func heldWorkspaces(r storage.OutboxReader) (map[string]bool, error) {
	holds, err := r.Holds()
	held := make(map[string]bool, len(holds))
	for _, h := range holds {
		held[h.Workspace] = true
	}
	return held, err
}

// first returns the first entry of a lane, which may be unreadable.
func first(r storage.OutboxReader, lane outbox.Lane) (head Entry, ok bool, err error) {
	heads, err := r.Entries(storage.EntryQuery{Workspace: lane.Workspace, Session: lane.Session, Limit: 1, HeadsOnly: true})
	if err != nil || len(heads) == 0 {
		return Entry{}, false, err
	}
	return heads[0], true, nil
}

// freeHooks returns the delivered hooks that may be run in the workspaces of the
// routes. Hooks of other workspaces are left to other workers, which may have one.
// Claimed says that the claim of another worker has ended and must be watched.
func (s *Service) freeHooks(r storage.OutboxReader, routes []Route, now time.Time) (free []storage.DeliveredRecord, claimed bool, err error) {
	s.mu.Lock()
	before := s.claims
	s.mu.Unlock()
	elapsed := s.clock.Elapsed()
	soon, beyond := now.Add(s.config.HookTakeoverDelay()), now.Add(s.config.LongestHookDelay()) // claims are watched before they end
	for limit := hooksATick; ; limit *= 2 {
		records, err := r.DueHooks(soon, beyond, limit)
		if err != nil {
			return nil, false, err
		}
		claimed = false
		seen := map[string]outbox.Observation{}
		for _, d := range records {
			if _, ok := s.route(routes, d.Entry.WorkspaceID); !ok {
				continue
			}
			observation, ok := s.config.ObserveHook(before[d.Entry.ID], d.HookOwner, d.HookUntil, now, elapsed)
			seen[d.Entry.ID] = observation
			if ok {
				free = append(free, d)
			}
			claimed = claimed || !ok && s.config.HookDue(d.HookOwner, d.HookUntil, now)
		}
		if len(free) > 0 || len(records) < limit {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.claims = seen
			return free[:min(len(free), hooksATick)], claimed, nil
		}
	}
}
