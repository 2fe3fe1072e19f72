package outbox

import (
	"context"
	"errors"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// runHookIfDelivered runs the delivered hook after a settlement. If it is unknown whether the commit
// worked and the entry is gone, the delivered record says who runs the hook.
func (s *Service) runHookIfDelivered(ctx context.Context, result eventResult, maybeCommitted bool, id string) {
	switch {
	case s.onDelivered == nil:
	case result.delivered:
		s.runHook(ctx, result.record)
	case result.gone && maybeCommitted:
		s.claimAndRunHook(ctx, storage.DeliveredRecord{Entry: Entry{ID: id}})
	}
}

// notifyChange calls OnChange after a settlement. It waits at most for BookkeepingTimeout
// and StopGrace.
func (s *Service) notifyChange(ctx context.Context, result eventResult) {
	e := result.entry
	if result.delivered {
		e = result.record.Entry
		e.Status = StatusDelivered
	}
	if s.onChange == nil || e.ID == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	if err := s.runCallback(ctx, callback{"OnChange", e.Lane()}, func() error { s.onChange(e); return nil }, nil); err != nil {
		s.log.Error("OnChange failed", "entry", e.ID, "err", err)
	}
}

// claimAndRunHook runs the hook of a record, unless another worker has claimed it since it
// was seen. If the hook has already run here, it is only marked as done.
func (s *Service) claimAndRunHook(ctx context.Context, seen storage.DeliveredRecord) {
	id := seen.Entry.ID
	ran, started := s.localHookState(id)
	if started && !ran {
		return // it is still running
	}
	record, ok, err := s.claimHook(ctx, seen)
	switch {
	case err != nil:
		s.log.Warn("a delivered hook could not be claimed", "entry", id, "err", err)
	case ok && (ran || s.onDelivered == nil):
		s.recordHookResult(ctx, record, true)
	case ok:
		s.runHook(ctx, record)
	}
}

// claimHook claims a hook for HookLength, or renews the claim.
func (s *Service) claimHook(ctx context.Context, seen storage.DeliveredRecord) (record storage.DeliveredRecord, ok bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.config.BookkeepingTimeout)
	defer cancel()
	return s.store.ClaimHook(ctx, seen, s.owner, s.now().Add(s.config.HookLength()))
}

// runHook runs the delivered hook of a record that this worker has claimed. It waits at
// most for BookkeepingTimeout and StopGrace.
func (s *Service) runHook(ctx context.Context, record storage.DeliveredRecord) {
	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	id := record.Entry.ID
	s.setLocalHookState(id, false)
	err := s.runCallback(ctx, callback{"the delivered hook", record.Entry.Lane()}, func() error { return s.callHookAndRecord(ctx, record) }, nil)
	if err != nil && !errors.Is(err, errAbandoned) {
		s.log.Error("the delivered hook failed", "entry", id, "run", record.HookRuns, "err", err)
	}
}

// callHookAndRecord runs the hook and stores the result, also if the hook panics or ends its
// goroutine.
func (s *Service) callHookAndRecord(ctx context.Context, record storage.DeliveredRecord) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.config.BookkeepingTimeout)
	defer cancel()
	succeeded, stopRenewing := false, s.renewHookClaim(record, cancel)
	defer func() {
		stopRenewing()
		s.setLocalHookState(record.Entry.ID, succeeded)
		s.recordHookResult(ctx, record, succeeded)
	}()
	err = s.onDelivered(ctx, record.Entry)
	succeeded = err == nil
	return err
}

// renewHookClaim renews the claim of a hook while the hook runs, so that no other worker runs
// it. If another worker takes the claim, it calls lost. Release ends the renewals.
func (s *Service) renewHookClaim(record storage.DeliveredRecord, onLost func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		tick := time.NewTicker(s.config.HookLength() * 3 / 10)
		defer tick.Stop()
		for first := true; ; first = false {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if first {
				s.log.Warn("a delivered hook takes long", "entry", record.Entry.ID)
			}
			_, ok, err := s.claimHook(ctx, record)
			switch {
			case err != nil:
				s.log.Warn("the claim of a delivered hook could not be renewed", "entry", record.Entry.ID, "err", err)
			case !ok:
				s.log.Error("another worker runs a delivered hook that still runs here", "entry", record.Entry.ID)
				onLost()
				return
			}
		}
	}()
	return func() {
		cancel()
		<-stopped
	}
}

// recordHookResult stores that a hook has succeeded or failed. If the store fails, it tries
// again, because others run the hook after HookUntil.
func (s *Service) recordHookResult(ctx context.Context, record storage.DeliveredRecord, succeeded bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.config.BookkeepingTimeout)
	defer cancel()
	retryAt := s.now().Add(outbox.Backoff(s.config.RetryBackoff, s.config.MaxBackoff, record.HookRuns))
	for pause := firstRetryPause; ; pause *= 2 {
		err := s.store.SettleHook(ctx, record.Entry.ID, s.owner, succeeded, retryAt)
		if err == nil {
			s.clearLocalHookState(record.Entry.ID)
			return
		}
		s.log.Warn("the mark of a delivered hook could not be stored", "entry", record.Entry.ID, "err", err)
		wait := time.NewTimer(pause)
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			if !succeeded {
				s.clearLocalHookState(record.Entry.ID)
			}
			return
		}
	}
}

// localHookState reports whether a hook that was started here, but is not marked yet, has
// finished.
func (s *Service) localHookState(id string) (succeeded, started bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	succeeded, started = s.localHooks[id]
	return succeeded, started
}

func (s *Service) setLocalHookState(id string, succeeded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.localHooks[id] = succeeded
}

func (s *Service) clearLocalHookState(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.localHooks, id)
}

// runDueHooks runs the hooks that are due: hooks of dead workers, and those that have failed.
func (s *Service) runDueHooks(ctx context.Context, due []storage.DeliveredRecord) {
	for _, record := range due {
		if ctx.Err() != nil {
			return
		}
		s.claimAndRunHook(ctx, record)
	}
}
