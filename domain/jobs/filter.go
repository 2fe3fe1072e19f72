package jobs

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// UnfilteredPrefix and the name of a subscription make the name of a state that exists once a worker without a filter
// has started on it. Such a worker waits for every item, even if it has not received one yet.
const UnfilteredPrefix = "unfiltered worker "

// PullHistory holds the signs that somebody has read a subscription. Its position is not among them, because a seek and the
// rule "start new" move that too.
type PullHistory struct {
	Bindings            []inbox.Binding
	HasClaims           bool // there is an ack or a lease, which outlasts the binding of its owner
	HasUnfilteredWorker bool // see [UnfilteredPrefix]
}

// IsEmpty reports whether nobody has pulled from the subscription. Only then may a worker give it its first
// filter (LIB-2.12).
func (h PullHistory) IsEmpty() bool {
	hasPulled := func(b inbox.Binding) bool { return b.LastPull != 0 }
	return !h.HasClaims && !h.HasUnfilteredWorker && !slices.ContainsFunc(h.Bindings, hasPulled)
}
