package service

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-22.12
func TestSummarySaysWhatAHeartbeatMeans(t *testing.T) {
	now := time.Date(2026, 12, 16, 1, 0, 0, 0, time.UTC)
	for age, want := range map[time.Duration]string{
		0:                "A worker was seen just now.",
		59 * time.Second: "A worker seems to be running; it was seen 59 seconds ago.",
		79 * time.Second: "The worker may have stopped; it was last seen 79 seconds ago.",
		5 * time.Minute:  "No worker is running; one was last seen 5 minutes ago.",
	} {
		survey := prompts.NewSurvey(prompts.Facts{Now: now, WorkerAt: now.Add(-age), Config: outbox.DefaultConfig()})
		if got := OutboxSummary(survey); got != "No prompts are waiting. "+want {
			t.Errorf("after %v: %q, want %q", age, got, want)
		}
	}
}

// Rules: OUT-7.14
func TestDeliveredPromptsAreCountedApart(t *testing.T) {
	now := time.Date(2026, 12, 16, 1, 0, 0, 0, time.UTC)
	hook := outbox.FailedHook{Workspace: "chat", DeliveredAt: now}
	survey := prompts.NewSurvey(prompts.Facts{Now: now, WorkerAt: now, FailedHooks: []outbox.FailedHook{hook, hook}})
	const want = "No prompts are waiting. Apart from that, OnDelivered is failing for 2 delivered prompts. A worker was seen just now."
	if got := OutboxSummary(survey); got != want {
		t.Errorf("the summary is %q", got)
	}
	if got := GroupTitle(survey.Groups()[0]); got != "chat: callback failing (2 delivered prompts)" {
		t.Errorf("the title is %q", got)
	}
}

// Rules: OUT-22.12
func TestSummarySaysThatTheLastWorkerHasExited(t *testing.T) {
	now := time.Date(2026, 12, 16, 1, 0, 0, 0, time.UTC)
	for want, seenAt := range map[string]time.Time{
		"No worker is running; the last one stopped 5 seconds ago.": {},
		"A worker seems to be running; it was seen 30 seconds ago.": now.Add(-30 * time.Second), // another replica
	} {
		survey := prompts.NewSurvey(prompts.Facts{Now: now, WorkerAt: seenAt, ExitedAt: now.Add(-5 * time.Second), Config: outbox.DefaultConfig()})
		if got := OutboxSummary(survey); got != "No prompts are waiting. "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
