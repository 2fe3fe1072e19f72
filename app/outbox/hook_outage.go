package outbox

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// keepUnsettled remembers hooks that have succeeded, but could not be marked as done.
func (s *Service) keepUnsettled(ids ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsettledHooks = append(s.unsettledHooks, ids...)
}

func (s *Service) hasUnsettledHooks() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.unsettledHooks) > 0
}

// settleHooks marks the hooks from keepUnsettled as done, and reports whether the store has taken all.
func (s *Service) settleHooks(ctx context.Context) bool {
	s.mu.Lock()
	ids := s.unsettledHooks
	s.unsettledHooks = nil
	s.mu.Unlock()
	for i, id := range ids {
		if err := s.store.SettleHook(ctx, id, s.owner, true, time.Time{}, ""); err != nil {
			s.keepUnsettled(ids[i:]...)
			return false
		}
		s.clearLocalHookState(id)
	}
	return true
}

// settleHooksUntil repeats settleHooks at each tick, until it succeeds or ctx ends.
func (s *Service) settleHooksUntil(ctx context.Context) {
	for !s.settleHooks(ctx) {
		if !sleep(ctx, s.config.Tick) {
			return
		}
	}
}

// distrustClaims is called after a scan that has failed or stalled. Other workers may have been unable to
// renew their claims on hooks, or to mark them as done. So it restarts its timer for each claim, and returns
// only those of the runnable hooks that nobody has claimed (OUT-7.10).
func (s *Service) distrustClaims(runnable []storage.DeliveredRecord) []storage.DeliveredRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hookObservations = nil
	return slices.DeleteFunc(runnable, func(r storage.DeliveredRecord) bool { return r.HookOwner != "" })
}

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	wait := time.NewTimer(d)
	defer wait.Stop()
	select {
	case <-wait.C:
		return true
	case <-ctx.Done():
		return false
	}
}
