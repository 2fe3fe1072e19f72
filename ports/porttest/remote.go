package porttest

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func remoteTopics() []topic {
	return []topic{
		{"bindings of two subscribers are listed together", testBoundByBoth},
		{"the readers of a queue come with their bindings", testReaders},
		{"subscriptions with exhausted leases are found together", testExhausted},
	}
}

// newRemoteSite skips the test unless the store has a [storage.Remote].
func newRemoteSite(t *testing.T, f Factory) *site {
	t.Helper()
	s, isRemote := newSite(t, f), false
	s.update(func(w storage.Writer) { isRemote = w.Remote() != nil })
	if !isRemote {
		t.Skip("the store is not remote")
	}
	return s
}

// updateAndCheck runs check after change, in the same transaction, and again on a snapshot.
func (s *site) updateAndCheck(change func(storage.Writer), check func(storage.Reader)) {
	s.t.Helper()
	s.update(func(w storage.Writer) {
		change(w)
		check(w)
	})
	s.view(check)
}

func testBoundByBoth(t *testing.T, f Factory) {
	check := func(r storage.Reader) {
		for _, second := range []string{"w", "nobody", "w"} {
			got := one(r.Remote().BoundByBoth("v", second))
			slices.SortFunc(got, func(a, b inbox.BoundSubscription) int {
				return strings.Compare(a.Binding.Subscriber+a.Subscription.Name, b.Binding.Subscriber+b.Subscription.Name)
			})
			same(t, "v and "+second, got, slices.Concat(one(r.BoundBy("v")), one(r.BoundBy(second))))
		}
	}

	newRemoteSite(t, f).updateAndCheck(func(w storage.Writer) {
		fill(w, "q", 2)
		join(w, "b", "q", "v")
		join(w, "other", "q", "x")
		check(w)
		join(w, "a", "r", "w")
		join(w, "c", "r", "v")
	}, check)
}

func testReaders(t *testing.T, f Factory) {
	newRemoteSite(t, f).updateAndCheck(func(w storage.Writer) {
		join(w, "b", "q", "w", "W", "v")
		join(w, "a", "q")
		join(w, "other", "r", "w")
	}, func(r storage.Reader) {
		same(t, "readers", one(r.Remote().Readers("q")), []inbox.QueueReader{
			{Subscription: view("a", "q")},
			{Subscription: view("b", "q"), Bindings: []inbox.Binding{bind("b", "W"), bind("b", "v"), bind("b", "w")}},
		})
		same(t, "readers of an unknown queue", one(r.Remote().Readers("absent")), nil)
	})
}

func testExhausted(t *testing.T, f Factory) {
	leases := map[string]inbox.Lease{
		"ended":       {Until: noon, Attempts: 3},
		"wrong-clock": {Granted: noon + 9000, Until: noon + 9060, Attempts: 4},
		"running":     {Until: noon + 1, Attempts: 3},
		"parked":      {Until: noon, Attempts: 3, Parked: true},
		"retried":     {Until: noon, Attempts: 2},
		"not-asked":   {Until: noon, Attempts: 3},
	}
	attempts := map[string]int64{"ended": 3, "wrong-clock": 4, "running": 3, "parked": 3, "retried": 3, "absent": 1}

	newRemoteSite(t, f).updateAndCheck(func(w storage.Writer) {
		item := fill(w, "q", 1)[0]
		for name, l := range leases {
			join(w, name, "q", "w")
			l.Subscription, l.Item, l.Owner = name, item, "w"
			done(w.PutLease(l))
		}
	}, func(r storage.Reader) {
		got := one(r.Remote().Exhausted(attempts, inbox.LeaseExpiryAt(noon)))
		same(t, "exhausted", slices.Sorted(slices.Values(got)), []string{"ended", "wrong-clock"})
	})
}
