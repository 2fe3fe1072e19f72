// This program was written against the release 0.7.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain/inbox"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	box := must(tundish.Open(ctx, tundish.Options{Database: "inbox.db", NoConfig: true}))
	defer box.Close()

	reminder := inbox.Message{From: "ann", Text: "look at the build", SentAt: 1800000000, DueAt: 1800000600}
	must(box.Publish(ctx, tundish.Message{Queue: "reminders", Payload: fmt.Append(nil, reminder.DueAt-reminder.SentAt)}))
	must(0, box.Consume(ctx, tundish.Consumer{Subscription: "reminding", Queue: "reminders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Printf("%s\n", d.Payload)
		stop()
		return nil
	}))
}
