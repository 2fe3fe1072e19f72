package outbox

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// A worker with an OnDelivered hook stores its routes in a state. A worker without one reads that state, and leaves
// the hooks of those workspaces due, instead of marking them as done (OUT-7.11).

// hookRoutesMaxAge is how long all jobs of a Service share one read of the state, so that a stream of prompts does
// not pay for it.
const hookRoutesMaxAge = time.Second

// hookRoutesRead is one read of the state.
type hookRoutesRead struct {
	began  time.Duration // on the monotonic clock
	done   chan struct{} // closed when the fields below are set
	routes outbox.HookRoutes
	err    error
}

// needsHookRoutes reports whether this Service has no hook, and can learn of workers that have one.
func (s *Service) needsHookRoutes() bool { return s.onDelivered == nil && s.states != nil }

// leavesHook reports whether this Service must leave the hooks of a workspace for another worker. It does so if in
// doubt, and a later scan decides. It may read the store, so it must not be called within a transaction.
func (s *Service) leavesHook(ctx context.Context, workspace string) bool {
	if !s.needsHookRoutes() {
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

func (s *Service) viewHookRoutes(ctx context.Context) (routes outbox.HookRoutes, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	err = s.states.View(ctx, func(r storage.Reader) error {
		state, err := r.State(outbox.HookRoutesState)
		if err != nil {
			return err
		}
		routes, err = decodeHookRoutes(state, s.now())
		return err
	})
	return routes, err
}

func decodeHookRoutes(state inbox.State, now time.Time) (routes outbox.HookRoutes, err error) {
	if state.Version == 0 || state.Expired(now.Unix()) {
		return nil, nil
	}
	if err := json.Unmarshal(state.Data, &routes); err != nil {
		return nil, &domain.Error{
			Code: domain.Corrupt, Text: fmt.Sprintf("the state %q is damaged", state.Name), Err: err,
			Remedy: "start a worker that has OnDelivered, which replaces it",
		}
	}
	return routes, nil
}

// recordHookRoutes stores the worker's routes if it has a hook, unless they were stored recently. After an error, the
// next sweep tries again.
func (w *worker) recordHookRoutes(ctx context.Context) {
	if w.s.onDelivered == nil || w.s.states == nil {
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
	if err := ignoreDamage(err); err != nil {
		return err
	}
	if !routes.NeedRenewal(patterns, s.now()) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, s.config.BookkeepingTimeout)
	defer cancel()
	return s.states.Update(ctx, func(w storage.Writer) error {
		old, err := w.State(outbox.HookRoutesState)
		if err := ignoreDamage(err); err != nil {
			return err
		}
		now := s.now()
		routes, _ := decodeHookRoutes(old, now) // a damaged state is replaced
		routes = routes.Renew(patterns, now)
		return w.PutState(inbox.State{
			Name:      outbox.HookRoutesState,
			Version:   old.NextVersion(now.Unix()),
			Data:      []byte(domain.JSON(routes)),
			ExpiresAt: slices.Max(slices.Collect(maps.Values(routes))),
		})
	})
}

// ignoreDamage returns nil for the error of a damaged state, and any other error unchanged.
func ignoreDamage(err error) error {
	if domain.CodeOf(err) == domain.Corrupt {
		return nil
	}
	return err
}
