package jobs_test

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: LIB-16.1, LIB-16.2
func TestOnlyOldAckedItemsThatNobodyNeedsAreDeletable(t *testing.T) {
	other := func(share inbox.Share, position int64) func(*jobs.Usage) {
		return func(u *jobs.Usage) {
			sub := inbox.Subscription{Name: "other", Rules: inbox.Rules{Share: share}, Scan: position}
			u.Readers = []inbox.QueueReader{{Subscription: sub, Bindings: []inbox.Binding{{Subscriber: "a", Position: position}}}}
		}
	}
	acked := func(subscription string, at int64) []inbox.Ack {
		return []inbox.Ack{{Subscription: subscription, Item: 7, At: at}}
	}
	row := table.Of(t, jobs.Usage{Acks: acked("s", 99)}, func(u jobs.Usage) bool { return len(u.Deletable("s", 100)) == 1 })
	row("acked long ago", true, nil)
	row("acked lately", false, func(u *jobs.Usage) { u.Acks = acked("s", 100) })
	row("acked only by another", false, func(u *jobs.Usage) { u.Acks = acked("other", 99) })
	row("other workers have passed it", true, other(inbox.One, 7))
	row("other workers have not reached it", false, other(inbox.One, 6))
	row("nor have they started", false, func(u *jobs.Usage) { other(inbox.One, 0)(u); u.Readers[0].Bindings = nil })
	row("a reader has passed it", true, other(inbox.All, 7))
	row("a reader has not reached it", false, other(inbox.All, 6))
	row("a reader has yet to ack it", false, func(u *jobs.Usage) { u.Shown = []int64{7} })
	row("another's dead letter", false, func(u *jobs.Usage) { u.Leases = []inbox.Lease{{Subscription: "other", Item: 7, Parked: true}} })
	row("another has unusable rules", false, func(u *jobs.Usage) { other("", 7)(u); u.Readers[0].Subscription.Broken = "why" })
}
