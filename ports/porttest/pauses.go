package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func pauseTopics() []topic {
	return []topic{
		{"a pause is read with its subscription", testPause},
		{"only SetPaused changes a pause", testPauseIsKept},
	}
}

// Rules: SUB-9.1
func testPause(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) {
		join(w, "other", "q", "w")
		join(w, "s", "q", "v", "w")
	})

	other, sub := view("other", "q"), view("s", "q")
	check := func(r storage.Reader) {
		bound := inbox.BoundSubscription{Subscription: sub, Binding: bind("s", "v")}
		same(t, "Subscription", found(r.Subscription("s")), &sub)
		same(t, "Subscriptions", one(r.Subscriptions()), []inbox.Subscription{other, sub})
		same(t, "SubscriptionsOn", one(r.SubscriptionsOn("q")), []inbox.Subscription{other, sub})
		same(t, "Bound", found(r.Bound("s", "v")), &bound)
		same(t, "BoundBy", one(r.BoundBy("v")), []inbox.BoundSubscription{bound})
		if server := r.Remote(); server != nil {
			same(t, "BoundByBoth", one(server.BoundByBoth("v", "nobody")), []inbox.BoundSubscription{bound})
			same(t, "Upcoming", one(server.Upcoming("s", "v", 1, nil)).Bound, bound)
			same(t, "Readers", one(server.Readers("q"))[1].Subscription, sub)
		}
	}

	for _, paused := range []bool{true, true, false, false, true} {
		s.updateAndCheck(func(w storage.Writer) {
			check(w) // a store may cache what this reads
			done(w.SetPaused("s", paused))
			sub.Paused = paused
		}, check)
	}
	s.reopen()
	s.view(check)
}

// Rules: SUB-9.3
func testPauseIsKept(t *testing.T, f Factory) {
	running, paused := view("s", "q"), view("s", "q")
	paused.Paused = true

	newSite(t, f).update(func(w storage.Writer) {
		check := func(what string, want inbox.Subscription) {
			t.Helper()
			same(t, "after "+what, found(w.Subscription("s")), &want)
			same(t, "Bound, after "+what, found(w.Bound("s", "w")), &inbox.BoundSubscription{Subscription: want, Binding: bind("s", "w")})
		}

		done(w.SetPaused("s", true)) // there is no such subscription yet
		done(w.PutSubscription(paused))
		done(w.PutBinding(bind("s", "w")))
		check("its creation", running)
		done(w.PutSubscription(paused))
		done(w.PutProgress(paused))
		check("PutSubscription and PutProgress with a pause", running)

		done(w.SetPaused("s", true))
		check("SetPaused", paused)
		done(w.PutProgress(running))
		check("PutProgress", paused)
		done(w.PutSubscription(running))
		check("PutSubscription", paused)
		done(w.ResetClaims("s"))
		check("ResetClaims", paused)

		one(w.RemoveSubscription("s"))
		join(w, "s", "q", "w")
		check("its removal and a new creation", running)
	})
}

func (s *script) setPaused(w storage.Writer) {
	subscription, paused := s.subscription(), s.rng.IntN(3) > 0
	s.note("SetPaused %q %t", subscription, paused)
	done(w.SetPaused(subscription, paused))
}
