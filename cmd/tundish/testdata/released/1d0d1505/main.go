// This program was written against the release 1d0d1505. Never adapt it to a later one.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	slog.SetDefault(slog.New(slog.DiscardHandler))
	log.SetOutput(os.Stderr)
	check(os.WriteFile("tundish.yml", []byte("format: 1\ndatabase: inbox.db\n"), 0o600))
	box, err := tundish.Open(ctx, tundish.Options{Config: "tundish.yml"})
	check(err)
	defer box.Close()

	_, err = box.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte(`{"id": 7}`)})
	check(err)
	handleOnce(ctx, box, tundish.RetryAfter(time.Second))
	handleOnce(ctx, box, tundish.Park(errors.New("no such address")))
	unparkDeadLetters(ctx, box)
	handleOnce(ctx, box, nil)
	sendPrompt(ctx, box)
}

// handleOnce runs a worker until its handler has returned a result.
func handleOnce(ctx context.Context, box *tundish.Inbox, result error) {
	ctx, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	check(box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Printf("attempt %d at %s\n", d.Attempt, d.Payload)
		stop()
		return result
	}))
}

func unparkDeadLetters(ctx context.Context, box *tundish.Inbox) {
	var dead []int64
	check(box.List(ctx, app.List{Queue: "orders", Subscription: "shipping", Parked: true, Limit: -1}, func(item app.ItemView) error {
		fmt.Printf("item %d is parked: %s\n", item.ID, item.Failures[0].Error)
		dead = append(dead, item.ID)
		return nil
	}))
	unparked, err := box.Unpark(ctx, app.Unpark{Subscription: "shipping", Items: dead})
	check(err)
	fmt.Println("unparked", unparked)
}

func sendPrompt(ctx context.Context, box *tundish.Inbox) {
	prompts, err := box.Outbox(outbox.Options{})
	check(err)
	_, err = prompts.Accept(ctx, "web", "ses_1", "ann", "chat-17", "run the tests", nil)
	check(err)

	ctx, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	check(prompts.Run(ctx, func(_ context.Context, workspace, session string, e outbox.Entry) error {
		fmt.Printf("to %s in %s: %s\n", session, workspace, e.Text)
		stop()
		return outbox.Transient(nil) // which means delivered
	}, 0))
	left, err := prompts.List(context.WithoutCancel(ctx), "web", "ses_1")
	check(err)
	fmt.Println(len(left), "prompts are left")
}
