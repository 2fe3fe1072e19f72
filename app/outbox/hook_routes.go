package outbox

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// A worker with an OnDelivered hook stores its routes. A worker without one reads them, and leaves the hooks of those
// workspaces due, instead of marking them as done (OUT-7.11).

// hookRoutesMaxAge is how long all jobs of a Service share one read of the routes, so that a stream of prompts does
// not pay for it.
const hookRoutesMaxAge = time.Second

// hookRoutesRead is one read of the routes.
type hookRoutesRead struct {
	began  time.Duration // on the monotonic clock
	done   chan struct{} // closed when the fields below are set
	routes outbox.HookRoutes
	err    error
}

// leavesHook reports whether this Service must leave the hooks of a workspace for another worker. It does so if in
// doubt, and a later scan decides. It may read the store, so it must not be called within a transaction.
func (s *Service) leavesHook(ctx context.Context, workspace string) bool {
	if s.onDelivered != nil {
		return false
	}
	routes, err := s.recentHookRoutes(ctx)
	return err != nil || routes.Match(workspace, s.now())
}

// recentHookRoutes returns the result of a read that has begun within hookRoutesMaxAge. It logs a read that fails.
func (s *Service) recentHookRoutes(ctx context.Context) (outbox.HookRoutes, error) {
	elapsed := s.clock.Elapsed()
	s.mu.Lock()
	read := s.hookRoutesRead
	isOutdated := read == nil || elapsed-read.began >= hookRoutesMaxAge
	if isOutdated {
		read = &hookRoutesRead{began: elapsed, done: make(chan struct{})}
		s.hookRoutesRead = read
	}
	s.mu.Unlock()

	if isOutdated {
		s.readHookRoutes(ctx, read)
	}
	select {
	case <-read.done:
		return read.routes, read.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *Service) readHookRoutes(ctx context.Context, read *hookRoutesRead) {
	defer close(read.done)
	read.routes, read.err = s.viewHookRoutes(ctx)
	switch {
	case read.err == nil:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.hookRoutes = read.routes
	case ctx.Err() == nil:
		s.log.Warn("the routes of workers with a delivered hook could not be read", "err", read.err)
	}
}

func (s *Service) viewHookRoutes(ctx context.Context) (outbox.HookRoutes, error) {
	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	return s.store.HookRoutes(ctx)
}

// recordHookRoutes stores the worker's routes if it has a hook, unless they were stored recently. After an error, the
// next sweep tries again.
func (w *worker) recordHookRoutes(ctx context.Context) {
	if w.s.onDelivered == nil {
		return
	}
	var patterns []string
	for _, route := range w.routes {
		patterns = append(patterns, route.Workspace)
	}
	if err := w.s.renewHookRoutes(ctx, patterns); err != nil && ctx.Err() == nil {
		w.s.log.Warn("the worker's routes could not be stored, so workers without OnDelivered may skip that hook", "err", err)
	}
}

func (s *Service) renewHookRoutes(ctx context.Context, patterns []string) error {
	routes, err := s.viewHookRoutes(ctx)
	if err != nil && domain.CodeOf(err) != domain.Corrupt { // damaged routes are replaced
		return err
	}
	if !routes.NeedRenewal(patterns, s.now()) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	return s.store.UpdateHookRoutes(ctx, func(old outbox.HookRoutes) outbox.HookRoutes { return old.Renew(patterns, s.now()) })
}
