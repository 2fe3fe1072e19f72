package retention

import "github.com/tundish-go/tundish/domain/inbox"

// Cause explains why the oldest items of a queue are gone.
type Cause uint8

// The values of Cause.
const (
	NotByLimit   Cause = iota // they were purged or canceled, or have expired
	PerhapsByAge              // they may have been removed by the age limit or by a purge
	ByCount
)

// CauseOfRemoval returns the reason that a queue's oldest items are gone, given that it now has count items. A count
// limit leaves the queue full, so it cannot be the cause if the queue still has room (PUB-3.16).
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
