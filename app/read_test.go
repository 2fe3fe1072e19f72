package app_test

import "testing"

func TestSubscriptionKeepsItsPositionWithoutSubscribers(t *testing.T) {
	h := newHouse(t)
	if _, exists, err := h.Subscription(t.Context(), "s"); exists || err != nil {
		t.Errorf("before subscribing, it exists: %t (%v)", exists, err)
	}
	h.subscribe("s", "w", rules("share=one"))
	id := h.publish("q", "1")
	h.pull("s", "w")
	h.must(h.Unsubscribe(t.Context(), "s", "w"))

	sub, exists, err := h.Subscription(t.Context(), "s")
	if !exists || err != nil || sub.Rules.Queue != "q" || sub.Scan != id {
		t.Errorf("got %+v, %t (%v), want the queue q and the position %d", sub, exists, err, id)
	}
}
