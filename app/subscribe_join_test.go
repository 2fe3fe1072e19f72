package app_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

func (h *house) wantRules(name string, want *inbox.Rules) {
	h.Helper()
	if sub, _, err := h.Subscription(h.Context(), name); err != nil || sub.Rules != *want {
		h.Errorf("got %+v, %v; want %+v", sub.Rules, err, *want)
	}
}

// Rules: CMD-2.13
func TestJoinIsRefusedByRulesThatWereStoredJustBeforeItsLock(t *testing.T) {
	h, jobs := newHouse(t), rules("share=one consume=on_ack")
	h.store.between = func() { h.subscribe("s", "a", jobs) }
	_, err := h.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "b", Rules: &inbox.Rules{Queue: "q"}})
	h.code(err, domain.Invalid)
	h.wantRules("s", jobs)

	done, err := h.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "b", Rules: &inbox.Rules{Queue: "q", Share: inbox.All, Consume: inbox.OnRead}})
	if err != nil || !done.Bound {
		t.Errorf("%+v, %v", done, err)
	}
	h.wantRules("s", rules(""))
}

// Rules: CMD-2.13
func TestNewWorkerDoesNotTurnNewsIntoJobs(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "a", rules(""))
	err := h.Consume(t.Context(), app.Consumer{Subscription: "s", Queue: "q"}, succeed)
	h.code(err, domain.Invalid)
	if want := `Subscriber: "worker", Rules: &inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck}`; !strings.Contains(err.Error(), want) {
		t.Errorf("%v lacks %s", err, want)
	}
	h.wantRules("s", rules(""))
}
