package app_test

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// jobRules returns the rules of a subscription that leases the items of q for three seconds.
func jobRules() *inbox.Rules {
	r := inbox.DefaultRules("q")
	r.Share, r.Consume, r.Lease = inbox.One, inbox.OnAck, 3
	return &r
}

// crash leases all items of q in a subscription, and lets the leases run out.
func (h *house) crash(subscription string, times int) {
	h.subscribe(subscription, "worker", jobRules())
	for range times {
		h.pullAs(app.Pull{Subscription: subscription, Subscriber: "worker", MaxBytes: 1 << 20})
		elapse(3 * time.Second)
	}
}

// Rules: LIB-17.1
func TestJobsRunOneAtATimeOnlyAfterTheirSecondCrash(t *testing.T) {
	for crashes, want := range map[int][]int64{1: {4, 4, 4, 4}, 2: {1, 2, 3, 4}} {
		inBubble(t, func(h *house, _ *slowStore) {
			h.fill("q", 2)
			h.crash("s", crashes)
			h.crash("other", crashes)
			var calls atomic.Int64
			handle := func(context.Context, app.Delivery) error { calls.Add(1); <-time.After(10 * time.Second); return nil }
			ctx, stopOther := context.WithCancel(h.Context())
			ended := make(chan error)
			other := app.Consumer{Subscription: "other", Workers: 8, Log: slog.New(slog.DiscardHandler)}
			go func() { ended <- h.Consume(ctx, other, handle) }()
			stop := h.consume(app.Consumer{Workers: 8}, handle)
			var begun []int64
			for range want {
				begun = append(begun, calls.Load())
				elapse(11 * time.Second)
			}
			stopOther()
			h.must(stop())
			h.must(<-ended)
			h.equal("the jobs that had begun in both consumers", begun, want)
		})
	}
}

// Rules: LIB-17.2
func TestWaitingSuspectsHoldUpNoOtherJob(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		const suspects = 80 // more than two workers read ahead
		h.fill("q", suspects)
		h.crash("s", 2)
		sound, begun := h.publish("q", "1"), time.Now()
		release := make(chan struct{})
		stop := h.consume(app.Consumer{Workers: 2}, func(_ context.Context, d app.Delivery) error {
			if d.ID != sound {
				<-release
			} else if time.Now().Equal(begun) {
				return app.RetryAfter(time.Second)
			}
			return nil
		})
		elapse(3 * time.Second)
		h.equal("two suspects and a retry", []string{h.fate(1), h.fate(2), h.fate(sound)}, []string{"3 held", "2", "acked"})
		close(release)
		elapse(0)
		h.equal("the last suspect, without delay", h.fate(suspects), "acked")
		h.must(stop())
	})
}
