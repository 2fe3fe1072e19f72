package outbox

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// observeLeases records since when each lease has been unchanged. It returns the lanes that may be
// taken over: their leases have expired and have not been renewed for the takeover delay, so their
// workers count as dead.
func (s *Service) observeLeases(leases []storage.LaneLease) (free []outbox.Lane) {
	now, elapsed := s.now(), s.clock.Elapsed()
	s.mu.Lock()
	defer s.mu.Unlock()
	seen := make(map[outbox.Lane]outbox.Observation, len(leases))
	for _, l := range leases {
		observation, ok := s.config.Observe(s.leaseObservations[l.Lane], l.Lease, now, elapsed)
		seen[l.Lane] = observation
		if ok {
			free = append(free, l.Lane)
		}
	}
	s.leaseObservations = seen
	return free
}

// awaitTakeoverDelay waits long enough that the next scan can tell whether the owners of expired
// leases are dead. It records the current state of the leases, and sleeps for the longest takeover
// delay among the expired leases in the routes' lanes. With includeHooks, it does the same for
// expired claims on hooks.
func (s *Service) awaitTakeoverDelay(ctx context.Context, routes []Route, includeHooks bool) error {
	var leases []storage.LaneLease
	var hooks dueHooks
	err := s.store.ViewOutbox(ctx, func(r storage.OutboxReader) (err error) {
		leases, err = r.Leases()
		if err == nil && includeHooks {
			hooks, err = s.findDueHooks(r, routes, s.now(), func(outbox.Lane) bool { return false })
		}
		return err
	})
	if err != nil {
		return err
	}

	free := s.observeLeases(leases)
	now := s.now()
	var longest time.Duration
	for _, l := range leases {
		_, routed := s.findRoute(routes, l.Lane.Workspace)
		if routed && l.Expired(now) && !slices.Contains(free, l.Lane) {
			longest = max(longest, s.config.TakeoverDelay(l.Lease))
		}
	}
	if hooks.hasExpiredClaim {
		longest = max(longest, s.config.HookTakeoverDelay())
	}
	if longest == 0 {
		return nil
	}

	timer := time.NewTimer(longest)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// logHeldLanes says why a worker that has just started leaves some lanes alone. It cannot know yet whether
// their workers are dead (OUT-22.10).
func (w *worker) logHeldLanes(ctx context.Context) {
	if !w.s.log.Enabled(ctx, slog.LevelInfo) {
		return
	}

	var leases []storage.LaneLease
	_ = w.s.store.ViewOutbox(ctx, func(r storage.OutboxReader) (err error) { // the next scan logs a store that fails
		leases, err = r.Leases()
		return err
	})

	held, longest, now := 0, time.Duration(0), w.s.now()
	for _, l := range leases {
		if route, _ := w.s.findRoute(w.routes, l.Lane.Workspace); route.Deliverer != nil && l.Owner != w.s.owner {
			held++
			longest = max(longest, min(l.Until.Sub(now), l.Length), w.s.config.TakeoverDelay(l.Lease))
		}
	}

	if held > 0 {
		w.s.log.Info("another worker holds some sessions; if it has died, this one takes them over after a wait", "sessions", held, "wait", longest.Round(time.Second))
	}
}

// Recover finds sends that were interrupted because their worker died, marks them for verification, and returns how
// many it marked. Run and RunOnce do this automatically. To be sure that a worker is dead, Recover first watches its
// expired lease for a third of the lease duration, so the call can take that long (OUT-5).
func (s *Service) Recover(ctx context.Context) int {
	const includeHooks = false
	allWorkspaces := []Route{{}} // an empty pattern matches every workspace
	if err := s.awaitTakeoverDelay(ctx, allWorkspaces, includeHooks); err != nil {
		if ctx.Err() == nil {
			s.log.Warn("nothing could be recovered", "err", err)
		}
		return 0
	}

	var lanes []outbox.Lane
	err := s.store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		leases, err := r.Leases()
		lanes = s.observeLeases(leases) // those that were read before an error can still be recovered
		return err
	})

	total := 0
	for _, lane := range lanes {
		route := s.routeOrDefault(lane.Workspace)
		route.Deliverer = nil // do not send anything
		_, n, takeErr := s.takeLane(ctx, lane, route)
		err = errors.Join(err, takeErr)
		total += n
	}

	if err != nil {
		s.log.Warn("not everything could be recovered", "err", err)
	}
	return total
}
