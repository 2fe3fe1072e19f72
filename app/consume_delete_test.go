package app_test

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

func succeed(context.Context, app.Delivery) error { return nil }

// Rules: LIB-16.1
func TestDeleteAfterCountsFromTheAckAndSparesUnfinishedJobs(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.code(h.Consume(h.Context(), app.Consumer{Subscription: "s", Queue: "q", DeleteAfter: -1}, succeed), domain.Invalid)
		h.fill("q", 3)
		once := app.Message{Queue: "q", Payload: []byte("1"), Dedupe: "once"}
		_, err := h.Publish(h.Context(), once)
		h.must(err)
		elapse(time.Hour)
		stop := h.consume(app.Consumer{DeleteAfter: 2 * time.Minute, Filter: ".id != 3"}, func(_ context.Context, d app.Delivery) error {
			return map[int64]error{1: app.Park(nil), 2: app.RetryAfter(time.Hour)}[d.ID]
		})
		elapse(2 * time.Minute)
		h.equal("before its time", h.ids("q"), []int64{1, 2, 3, 4})
		elapse(time.Minute)
		h.equal("after its time", h.ids("q"), []int64{1, 2, 3})
		again, err := h.Publish(h.Context(), once)
		h.must(err)
		h.equal("its dedupe id is still known", again.Duplicate, true)
		h.must(stop())
	})
}

// Rules: LIB-16.2
func TestDeleteAfterWaitsForOtherSubscriptions(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		audit := inbox.DefaultRules("q")
		audit.Consume = inbox.OnAck
		h.subscribe("audit", "a", &audit)
		h.fill("q", 2)
		stop := h.consume(app.Consumer{DeleteAfter: time.Second}, succeed)
		elapse(5 * time.Second)
		h.equal("while they are unread", h.ids("q"), []int64{1, 2})
		h.pull("audit", "a")
		h.ack(2, "a")
		elapse(5 * time.Second)
		h.equal("once one is acked", h.ids("q"), []int64{1})
		h.must(stop())
	})
}

// Rules: LIB-16.3
func TestPileOfKeptItemsHidesNoFinishedJob(t *testing.T) {
	short.Skip(t)
	inBubble(t, func(h *house, _ *slowStore) {
		const pile = 25_000
		h.subscribe("keeper", "a", new(inbox.DefaultRules("q"))) // it holds off the count limit
		h.fill("q", pile+1)
		h.must(h.Unsubscribe(h.Context(), "keeper", "a"))
		stop := h.consume(app.Consumer{DeleteAfter: time.Second, Filter: ".id > 25000"}, succeed)
		elapse(4 * time.Second)
		h.equal("items after the job behind the pile is done", len(h.ids("q")), pile)
		h.ack(15_000, "worker")
		elapse(5 * time.Second)
		h.equal("items after one in the pile is done", len(h.ids("q")), pile-1)
		h.must(stop())
	})
}
