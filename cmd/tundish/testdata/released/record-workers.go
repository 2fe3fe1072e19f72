// Stores what only a Go service can store in the database that its argument names. record-workers.sh runs it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app/outbox"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// runBriefly runs a call that returns only when its context ends.
func runBriefly(call func(context.Context) error) {
	ctx, stop := context.WithTimeout(context.Background(), 3*time.Second)
	defer stop()
	must(0, call(ctx))
}

func main() {
	ctx := context.Background()
	box := must(tundish.Open(ctx, tundish.Options{Database: os.Args[1], NoConfig: true}))

	// The worker without a filter gets no job, and the other one postpones its job.
	postpone := func(context.Context, tundish.Delivery) error {
		return fmt.Errorf("the gateway is busy: %w", tundish.RetryAfter(time.Hour))
	}
	must(box.Publish(ctx, tundish.Message{Queue: "notices", Payload: []byte(`{"by":"sms"}`)}))
	for _, worker := range []tundish.Consumer{
		{Subscription: "billing", Queue: "invoices"},
		{Subscription: "texts", Queue: "notices", Filter: `.payload.by == "sms"`},
	} {
		runBriefly(func(ctx context.Context) error { return box.Consume(ctx, worker, postpone) })
	}

	in2040 := func(time.Time) time.Time { return time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC) }
	runBriefly(func(ctx context.Context) error { return box.PublishEvery(ctx, "reports", "yearly", in2040) })

	meter := func(context.Context, outbox.Entry) error { return errors.New("the meter is down") }
	deliver := func(context.Context, string, string, outbox.Entry) error { return nil }
	prompts := must(box.Outbox(outbox.Options{OnDelivered: meter}))
	must(prompts.Accept(ctx, "chat", "ses_1", "ann", "metered", "run the tests", nil))
	runBriefly(func(ctx context.Context) error { return prompts.Run(ctx, deliver, 0) })

	// On PostgreSQL, these jobs have no ids yet, because the program exits without closing its inbox.
	account := "account-7"
	for _, payload := range []string{`"deposit"`, `"withdrawal"`} {
		must(0, box.Enqueue(ctx, tundish.Message{Queue: "postings", Key: &account, Payload: []byte(payload)}))
	}
}
