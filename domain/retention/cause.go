package retention

import "github.com/tundish-go/tundish/domain/inbox"

// Cause explains why the oldest items of a queue are gone.
type Cause uint8

// The values of Cause.
const (
	NotByLimit   Cause = iota // they were purged or canceled, or have expired
	PerhapsByAge              // the age limit may have removed them, but so may a purge
	ByCount
)

// CauseOfRemoval returns why the oldest items of a queue that now has count items are gone. A count limit leaves its
// queue full, so it cannot be the cause if the queue has room (PUB-3.16).
func CauseOfRemoval(limits []inbox.Retention, count int64) Cause {
	cause := NotByLimit
	for _, limit := range limits {
		if limit.MaxItems > 0 && count >= limit.MaxItems {
			return ByCount
		}
		if limit.MaxAge > 0 {
			cause = PerhapsByAge
		}
	}
	return cause
}
