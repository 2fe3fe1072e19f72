package retention

import (
	"math"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Bounds holds the values that a database server needs in order to apply a queue's limits without the rest of a [Trim].
type Bounds struct {
	MaxAge int64 // in seconds; 0 for no limit
	Room   int64 // the queue is full if it has more items than this
	Keep   int64 // the number of items that a full queue is trimmed to, not counting spared ones
	// WhileYoung holds the remembered limits that keep more items than Keep, but only up to a maximum age. Their
	// MaxItems is never 0.
	WhileYoung inbox.HeldLimits
	From       Step // where the removal resumes
	Sparing    bool // see [Trim.Sparing]
}

// Bounds returns the bounds for a publish. Only the limits and the time need to be set in t. The from and inSteps
// arguments are the results of [Trim.Schedule].
func (t Trim) Bounds(from Step, inSteps bool) Bounds {
	b := Bounds{MaxAge: t.Limits.MaxAge, Keep: countLimit(t.Limits.MaxItems), From: from, Sparing: t.Sparing()}
	for _, owner := range t.overriding() {
		if owner.MaxAge == 0 {
			b.Keep = max(b.Keep, countLimit(owner.MaxItems))
		}
	}
	for _, owner := range t.overriding() {
		if count := countLimit(owner.MaxItems); count > b.Keep {
			b.WhileYoung = append(b.WhileYoung, inbox.HeldLimit{MaxItems: count, MaxAge: owner.MaxAge})
		}
	}

	b.Room = b.Keep
	if inSteps {
		b.Room = Ceiling(from.Left)
	}
	return b
}

// countLimit turns 0, which means no limit, into a number that can be compared.
func countLimit(maxItems int64) int64 {
	if maxItems == 0 {
		return math.MaxInt64
	}
	return maxItems
}
