package service

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
)

// Rules: LIB-2.10
func TestDeadLettersOfAllQueuesOfAConsumerAreListedAndUnparked(t *testing.T) {
	in := newNightQueue(t, "").Inbox
	for _, queue := range []string{"invoices", "refunds", "invoices", "refunds"} {
		ctx, stop := context.WithCancel(t.Context())
		if _, err := in.Publish(ctx, app.Message{Queue: queue, Payload: []byte("0")}); err != nil {
			t.Fatal(err)
		}
		consumer := app.Consumer{Subscription: "billing", Queue: queue, Log: slog.New(slog.DiscardHandler)}
		if err := in.Consume(ctx, consumer, func(context.Context, app.Delivery) error {
			stop()
			return app.Park(errors.New(queue))
		}); err != nil {
			t.Fatal(err)
		}
	}
	wantErrors := func(limit int64, want ...string) {
		t.Helper()
		letters, err := DeadLetters(t.Context(), in, "billing", limit)
		if err != nil || !slices.EqualFunc(letters, want, func(l DeadLetter, text string) bool { return l.Error == text }) {
			t.Errorf("got %v (%v), want the errors %q", letters, err, want)
		}
	}
	wantErrors(3, "refunds", "invoices", "refunds")
	if done, err := UnparkAll(t.Context(), in, "billing"); err != nil || !slices.Equal(done, []int64{1, 3, 2, 4}) {
		t.Errorf("unparked %v (%v)", done, err)
	}
	wantErrors(-1)
}
