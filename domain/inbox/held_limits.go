package inbox

import "slices"

// LimitsPrefix is the name prefix of the state that stores a queue's [HeldLimits]. The queue's name follows it.
const LimitsPrefix = "retention/"

// HeldLimit is a retention limit that keeps more items than the default. It is stored in the database so that
// publishers with a different configuration respect it too, which is why these comments call it a remembered limit.
// Owner identifies the configuration that set it (RET-5).
type HeldLimit struct {
	Owner    string `json:"owner"`
	MaxItems int64  `json:"max_items"` // 0 means no limit
	MaxAge   int64  `json:"max_age"`   // seconds; 0 means no limit
}

// HeldLimits are the remembered limits of one queue, one per owner, oldest first.
type HeldLimits []HeldLimit

// maxEqualLimits is how many owners of the same limit are remembered. Without a bound the list
// would grow forever, since each run of a container may be a new owner.
const maxEqualLimits = 16

// Retention returns the limit without its owner.
func (l HeldLimit) Retention() Retention { return Retention{MaxItems: l.MaxItems, MaxAge: l.MaxAge} }

// KeepsMore reports whether r can keep an item that the default limits would remove.
func (r Retention) KeepsMore() bool {
	return r.MaxItems == 0 || r.MaxItems > DefaultRetention().MaxItems
}

// With returns the remembered limits after a publish by owner, whose configured limits are own. It
// does not modify h.
func (h HeldLimits) With(owner string, own Retention) HeldLimits {
	limit := HeldLimit{owner, own.MaxItems, own.MaxAge}
	if owner == "" || slices.Contains(h, limit) {
		return h
	}

	h = slices.DeleteFunc(slices.Clone(h), func(l HeldLimit) bool { return l.Owner == owner })
	if !own.KeepsMore() {
		return h
	}

	var equal []int
	for i, l := range h {
		if l.Retention() == own {
			equal = append(equal, i)
		}
	}
	if len(equal) >= maxEqualLimits {
		h = slices.Delete(h, equal[0], equal[0]+1)
	}
	return append(h, limit)
}

// Over returns the remembered limits that take precedence over own, the publisher's configured limits. This is normally
// all of h. If own.MaxItems is below the default, the result is empty, because such a limit is a deliberate choice and
// applies as written.
func (h HeldLimits) Over(own Retention) HeldLimits {
	if own.MaxItems < DefaultRetention().MaxItems {
		return nil
	}
	return h
}

// Keep reports whether any of the limits keeps the oldest item of a queue, given that the queue has count items and the
// oldest is age seconds old.
func (h HeldLimits) Keep(count, age int64) bool {
	return slices.ContainsFunc(h, func(l HeldLimit) bool {
		return l.Retention().Excess(count) == 0 && (l.MaxAge == 0 || age <= l.MaxAge)
	})
}
