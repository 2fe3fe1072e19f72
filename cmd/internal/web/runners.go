package web

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// idleNotes returns a note if the waiting jobs of a subscription are known to wait for the user: it is paused, or no
// job is running and the last runner on this machine has ended. It hides errors, because it follows a change
// that has succeeded.
func (s *server) idleNotes(ctx context.Context, subscription string) []string {
	counts, err := s.JobCounts(ctx, subscription)
	if err != nil || counts.Waiting == 0 {
		return nil
	}
	if counts.IsPaused {
		return []string{fmt.Sprintf("the subscription %s is paused, so its jobs wait until you resume it", subscription)}
	}
	sub, _, err := s.Inbox.Subscription(ctx, subscription)
	if err != nil || counts.Running > 0 {
		return nil
	}

	queue := sub.Rules.Queue
	if !s.lastRun(history.RunEnded, queue).After(s.lastRun(history.RunStarted, queue)) {
		return nil
	}
	return []string{fmt.Sprintf("the last runner of %s has ended, so start tundish work again unless another worker is active", queue)}
}

// lastRun returns the time of the last event of a kind about a queue's runners, or the zero time.
func (s *server) lastRun(kind history.Kind, queue string) time.Time {
	for event := range s.Sessions.History(records.EventQuery{Kind: kind}) {
		if event.Queue == queue {
			return event.At
		}
	}
	return time.Time{}
}

// runnerPause says why a job waits, if a runner on this machine has postponed it and is still pausing, as for a
// usage limit. Otherwise it returns "".
func (s *server) runnerPause(item int64, d jobs.Delivery) string {
	if d.State != jobs.Retrying {
		return ""
	}

	const longestPause = 24 * time.Hour // far more than a runner takes; it only limits the search
	now := s.Now()
	for event := range s.Sessions.History(records.EventQuery{Kind: history.RunPaused, Since: now.Add(-longestPause)}) {
		if event.Until.After(now) && slices.Contains(event.Items, item) {
			if s.lastRun(history.RunEnded, event.Queue).After(event.At) {
				return ""
			}
			return fmt.Sprintf("Its runner pauses until %s: %s", humanize.Clock(event.Until.Unix(), now), event.Reason)
		}
	}
	return ""
}
