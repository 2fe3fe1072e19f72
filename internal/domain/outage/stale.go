package outage

import (
	"cmp"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// MaxAge is how long after its last attempt a worker may resume a prompt that it has given up. Later, the
// session has moved on, and an idempotent receiver may have forgotten the prompt's id.
const MaxAge = 7 * 24 * time.Hour

// IsStale reports whether a prompt is given up, and so old that only a command may send it again (OUT-14.10).
func IsStale(e outbox.Entry, now time.Time) bool {
	return e.Status == outbox.StatusError && now.Sub(cmp.Or(e.LastAttemptAt, e.AcceptedAt)) > MaxAge
}
