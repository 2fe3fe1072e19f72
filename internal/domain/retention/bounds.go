package retention

import "math"

// Bounds are the numbers with which a server can apply a queue's limits without the other facts of a [Trim].
type Bounds struct {
	MaxAge int64 // in seconds; 0 for no limit
	Room   int64 // with more items than this, the queue is full
	// Keep is the number of items to which a full queue is cut, besides the spared ones. If it is 0, that
	// depends on the ages of the items, and the server refuses to publish to a full queue.
	Keep    int64
	After   int64 // the count limit removes only items with higher ids
	Sparing bool  // see [Trim.Sparing]
	Spared  Spared
}

// Bounds returns the bounds for a publish. Only the limits and the time of t must be set. from and inSteps
// are the results of [Trim.Schedule].
func (t Trim) Bounds(from Step, inSteps bool, spared Spared) Bounds {
	b := Bounds{MaxAge: t.Limits.MaxAge, Keep: countLimit(t.Limits.MaxItems), After: from.ResumeAfter(spared), Sparing: t.Sparing(), Spared: spared}
	var keptWhileYoung int64
	for _, owner := range t.overriding() {
		if owner.MaxAge == 0 {
			b.Keep = max(b.Keep, countLimit(owner.MaxItems))
		} else {
			keptWhileYoung = max(keptWhileYoung, countLimit(owner.MaxItems))
		}
	}

	b.Room = b.Keep
	if inSteps {
		b.Room = Ceiling(from.Left)
	}
	if dependsOnAge := keptWhileYoung > b.Keep; dependsOnAge {
		b.Keep = 0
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
