// Package overdue decides which prompts of the outbox have waited too long for a worker (SEE-1.11).
package overdue

import (
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Limit is how long a prompt may be due before its user is told. A running worker records a heartbeat
// much more often.
const Limit = 10 * time.Minute

// HeartbeatFigure is the name under which the store keeps the Unix millisecond of a worker's last
// heartbeat.
const HeartbeatFigure = "loop_ms"

// Lane is what is known about a lane that has work, and no worker.
type Lane struct {
	Since    time.Time    // when a prompt became due, or the lease of a dead worker ended
	IsParked bool         // its workspace is parked
	First    outbox.Entry // its oldest prompt
}

// IsLongAgo reports whether Limit has passed since a time.
func IsLongAgo(since, now time.Time) bool { return now.Sub(since) >= Limit }

// NeedsUser reports whether the lane's prompts will go on waiting unless the user acts. While a worker
// runs, a first prompt that is not due may hold up the others on purpose, because of a strict order.
func (l Lane) NeedsUser(workerRuns bool, now time.Time) bool {
	firstIsDue := l.First.Interrupted() || l.First.Waits() && IsLongAgo(l.First.NextAttemptAt, now)
	return IsLongAgo(l.Since, now) && !l.IsParked && (!workerRuns || firstIsDue)
}
