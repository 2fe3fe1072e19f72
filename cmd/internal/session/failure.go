package session

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
)

// recordFailedTurn adds the error that ended a session's turn to the history. Codex runs no hook
// after an error, so the waiter and the notifier call this regularly. Record.FailedAt keeps an
// error from being added twice.
func (r *Registry) recordFailedTurn(ctx context.Context, s *Record) {
	if r.traces.Activity(s).InTurn || s.Key == "" || s.EndedByHook() {
		return
	}
	failure := r.traces.LastFailure(s)
	isNew := func(s *Record) bool { return failure.At.UnixMicro() > max(s.FailedAt, s.ShownAt) }
	if !isNew(s) {
		return
	}
	_ = r.Edit(ctx, s, func(s *Record) error { // on failure, the next check tries again
		if isNew(s) {
			s.FailedAt = failure.At.UnixMicro()
			r.Records.RecordEvent(history.Event{
				At: failure.At, Kind: history.TurnFailed, Agent: s.Name, Reason: string(failure.Reason()), Detail: failure.Code, Until: failure.Reset,
			})
		}
		return nil
	})
}

// RecordFailedTurns adds the failed turns of all open sessions to the history.
func (r *Registry) RecordFailedTurns(ctx context.Context) {
	for _, s := range r.Records.Sessions() {
		r.recordFailedTurn(ctx, s)
	}
}
