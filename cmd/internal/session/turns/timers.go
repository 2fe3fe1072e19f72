package turns

import (
	"context"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// trackTimers stores the scheduled prompts that a host lists at the end of a turn (SEE-7.5).
func (t Tracker) trackTimers(ctx context.Context, h Hook, s *rules.Session) error {
	var timers rules.Timers
	for _, timer := range h.Input.Timers {
		timers = timers.With(timer.Prompt, timer.DueAt)
	}
	if !h.endsOwnTurn() || timers.Equal(s.Timers) {
		return nil
	}
	return t.sessions.Edit(ctx, s, func(s *rules.Session) error { s.Timers = timers; return nil })
}
