package jobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// UnfilteredPrefix followed by a subscription name names a state that is created when a worker without a filter
// starts on that subscription. Such a worker expects every item, even if it has not received one yet.
const UnfilteredPrefix = "unfiltered worker "

// PullHistory holds the evidence that a subscription has been read. The position does not count as evidence, because a
// seek or the "start new" setting can also move it.
type PullHistory struct {
	Bindings            []inbox.Binding
	HasClaims           bool // there is an ack or a lease, which outlives its owner's binding
	HasUnfilteredWorker bool // see [UnfilteredPrefix]
}

// IsEmpty reports whether the subscription has never been pulled from. Only then may a worker set the subscription's
// first filter (LIB-2.12).
func (h PullHistory) IsEmpty() bool {
	hasPulled := func(b inbox.Binding) bool { return b.LastPull != 0 }
	return !h.HasClaims && !h.HasUnfilteredWorker && !slices.ContainsFunc(h.Bindings, hasPulled)
}
