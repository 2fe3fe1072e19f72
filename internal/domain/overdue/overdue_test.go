package overdue

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: SEE-1.11
func TestALaneNeedsTheUserIfNoWorkerWillTakeIt(t *testing.T) {
	type facts struct {
		Lane
		workerRuns bool
	}
	now := time.Unix(100_000, 0)
	waiting := facts{Lane{Since: now.Add(-Limit), First: outbox.Entry{Status: outbox.StatusPending}}, true}
	row := table.Of(t, waiting, func(f facts) bool { return f.NeedsUser(f.workerRuns, now) })

	row("the worker has no route for it", true, nil)
	row("it has not waited long", false, func(f *facts) { f.Since = f.Since.Add(time.Second) })
	row("its workspace is parked", false, func(f *facts) { f.IsParked = true })
	row("it is behind a prompt in error", false, func(f *facts) { f.First.Status = outbox.StatusError })
	row("it is behind a retry", false, func(f *facts) { f.First.NextAttemptAt = now })
	row("it is behind a retry, and no worker runs", true, func(f *facts) { f.First.NextAttemptAt, f.workerRuns = now, false })
	row("its worker died during the send", true, func(f *facts) { f.First.Status, f.First.SendToken = outbox.StatusDelivering, "x" })
}
