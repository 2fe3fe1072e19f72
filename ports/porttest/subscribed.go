package porttest

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

func subscribedTopics() []topic {
	return []topic{{"MSG-6 the queues that are read", testSubscribedQueues}}
}

// Rules: MSG-6.1
func testSubscribedQueues(t *testing.T, f Factory) {
	newSite(t, f).update(func(w storage.Writer) {
		r, ok := w.(storage.SubscribedReader)
		if !ok {
			return
		}
		fill(w, "unread", 1)
		same(t, "without subscriptions", len(one(r.SubscribedQueues())), 0)
		join(w, "a", "r", "w")
		join(w, "b", "q", "w")
		join(w, "c", "r", "w")
		same(t, "one by one", []bool{one(r.Subscribed("r")), one(r.Subscribed("unread")), one(r.Subscribed("none"))}, []bool{true, false, false})
		same(t, "queues", slices.Sorted(slices.Values(one(r.SubscribedQueues()))), []string{"q", "r"})
	})
}
