package inbox

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// State is what a publisher remembers between its runs, such as the last thing it saw (PUB-5).
type State struct {
	Name      string
	Version   int64  // changes with each commit; 0 if there is no such state
	Data      []byte // arbitrary bytes
	ExpiresAt int64  // Unix seconds; 0 for never
}

// ReservedPrefix begins the names of certain states that tundish keeps for its own use, such as the record of a queue's
// spared items. Publishers cannot use it. Existing databases contain these names, so the prefix must not change.
const ReservedPrefix = "failure/"

// Size limits for states.
const (
	MaxStateBytes     = 1 << 20
	maxStateNameBytes = 1024
)

// Expired reports whether the state has expired at now, and therefore counts as deleted.
func (s State) Expired(now int64) bool { return expired(s.ExpiresAt, now) }

// NextVersion returns the version for a commit at now. Versions are derived from the clock, so that a state that is
// deleted and later re-created does not reuse an old version.
func (s State) NextVersion(now int64) int64 { return max(s.Version+1, now*1_000_000) }

// CheckState returns an error if a publisher is not allowed to use this state name.
func CheckState(name string) error {
	switch {
	case name == "" || len(name) > maxStateNameBytes || domain.Escape(name) != name:
		return domain.Invalidf(fmt.Sprintf("use 1 to %d bytes of UTF-8 without control characters", maxStateNameBytes),
			"the state name %q is not valid", domain.Shorten(name))
	case strings.HasPrefix(name, ReservedPrefix):
		return domain.Invalidf("choose another prefix", "the state name %q is reserved for tundish's own records", domain.Shorten(name))
	case strings.HasPrefix(name, LimitsPrefix):
		return domain.Invalidf("choose another prefix", "the state name %q is reserved for retention limits", domain.Shorten(name))
	}
	return nil
}

// Withdrawn reports whether an item should be deleted when its publisher withdraws it. It is deleted if some subscriber
// would still receive it later, or if nobody can have received it yet. Otherwise it is kept (PUB-5). readers are the
// subscriptions whose filter matches the item. acks and leases hold the acks and leases on it.
func Withdrawn(item int64, readers []QueueReader, acks []Ack, leases []Lease, now int64) bool {
	for _, loss := range Losses(readers, []int64{item}, acks, leases) {
		held := func(l Lease) bool { return l.Subscription == loss.Subscription && l.Held(now) }
		if !slices.ContainsFunc(leases, held) {
			return true
		}
	}
	// No reader waits for the item. It is deleted only if nobody can have received it either.
	return len(acks) == 0 && !slices.ContainsFunc(readers, func(r QueueReader) bool { return len(r.Bindings) > 0 })
}
