package retention

import "math"

// Bounds are the numbers with which a server can apply the count limit without the other facts of a
// [Trim]. Package private explains them.
type Bounds struct {
	Room, Keep, SparedCount, After int64
	Sparing                        bool
	YoungAfter                     int64
}

// Bounds returns the bounds for a publish. Only the limits and the time of t must be set, and its own
// limits must have no maximum age. from and inSteps are the results of [Trim.Schedule].
func (t Trim) Bounds(from Step, inSteps bool, spared Spared) Bounds {
	b := Bounds{Keep: t.Limits.MaxItems, SparedCount: spared.Count, After: from.ResumeAfter(spared), Sparing: t.Sparing(), YoungAfter: t.Now - hour}
	if b.Keep == 0 {
		b.Keep = math.MaxInt64
	}
	dependsOnAge := false
	for _, owner := range t.overriding() {
		switch {
		case owner.MaxAge != 0:
			dependsOnAge = true
		case owner.MaxItems == 0:
			b.Keep = math.MaxInt64
		default:
			b.Keep = max(b.Keep, owner.MaxItems)
		}
	}

	b.Room = b.Keep
	if inSteps {
		b.Room = Ceiling(from.Left)
	}
	if dependsOnAge {
		b.Keep = 0
	}
	return b
}
