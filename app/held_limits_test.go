package app_test

import (
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: RET-5.2, RET-5.3
func TestAnotherPublisherKeepsWhatTheOwnerKeeps(t *testing.T) {
	h := newHouse(t)
	other, err := app.New(app.Options{Store: h.store, Expressions: jq.New(), Payloads: payload.New()})
	h.must(err)
	h.limits["q"] = inbox.Retention{}
	h.fill("q", 10100)
	for _, step := range []struct {
		owner       inbox.Retention
		first, then int64 // when the owner publishes, and when the other does
		want        int
	}{
		{inbox.Retention{}, 1000, 1000, 10102},
		{inbox.Retention{MaxItems: 10050}, 1000, 1000, 10050},
		{inbox.Retention{MaxAge: 100}, 1000, 1100, 10052},
		{inbox.Retention{MaxAge: 100}, 1100, 1101, 10000},
		{inbox.Retention{}, 1101, 1101, 10002},
		{inbox.DefaultRetention(), 1101, 1101, 10000},
	} {
		h.limits["q"] = step.owner
		h.at(step.first)
		h.publish("q", "1")
		h.at(step.then)
		_, err := other.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("2")})
		h.must(err)
		if got := len(h.ids("q")); got != step.want {
			t.Fatalf("%+v: %d items are left", step, got)
		}
	}
}

// breakFilter gives a subscription a filter that does not compile.
func (h *house) breakFilter(name string) {
	h.Helper()
	h.must(h.store.Update(h.Context(), func(tx storage.Writer) error {
		sub, _, err := tx.Subscription(name)
		h.must(err)
		sub.Rules.Filter = "no_such_function"
		return tx.PutSubscription(sub)
	}))
}

// Rules: RET-4.8
func TestAStoppedSubscriptionCountsItsLosses(t *testing.T) {
	h := newHouse(t)
	h.limits["q"] = inbox.Retention{MaxAge: 100}
	h.subscribe("s", "w", rules(""))
	h.breakFilter("s")
	h.fill("q", 2)
	h.at(1101)
	h.publish("q", "3")
	if got := h.line("s", "w").Counts.Dropped; got != 2 {
		t.Errorf("%d are dropped, want 2", got)
	}
}
