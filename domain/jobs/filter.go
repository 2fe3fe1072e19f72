package jobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// UnfilteredPrefix followed by a subscription name is the name of a state that exists once a worker without a filter
// has started on that subscription. Such a worker waits for every item, even if it has not received one yet.
const UnfilteredPrefix = "unfiltered worker "

// PullHistory holds the evidence that a subscription has been read. The position is not included, because a seek and
// the "start new" setting also move it.
type PullHistory struct {
	Bindings            []inbox.Binding
	HasClaims           bool // there is an ack or a lease, which outlives its owner's binding
	HasUnfilteredWorker bool // see [UnfilteredPrefix]
}

// IsEmpty reports whether the subscription has never been pulled from. Only then may a worker set its first filter
// (LIB-2.12).
func (h PullHistory) IsEmpty() bool {
	hasPulled := func(b inbox.Binding) bool { return b.LastPull != 0 }
	return !h.HasClaims && !h.HasUnfilteredWorker && !slices.ContainsFunc(h.Bindings, hasPulled)
}
