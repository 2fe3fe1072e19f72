package outage

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

var start = time.Unix(1_000_000_000, 0)

// Rules: OUT-14.10
func TestOnlyAGivenUpPromptGrowsStale(t *testing.T) {
	now := start.Add(MaxAge + time.Second)
	old := outbox.Entry{Status: outbox.StatusError, AcceptedAt: start, LastAttemptAt: start}

	check := table.Of(t, old, func(e outbox.Entry) bool { return IsStale(e, now) })
	check("sent over a week ago", true, nil)
	check("sent exactly a week ago", false, func(e *outbox.Entry) { e.LastAttemptAt = now.Add(-MaxAge) })
	check("it still waits", false, func(e *outbox.Entry) { e.Status = outbox.StatusPending })
	check("restored, with no known send", false, func(e *outbox.Entry) { e.AcceptedAt, e.LastAttemptAt = now, time.Time{} })
}
