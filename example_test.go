package tundish_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
)

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

// temporary returns an inbox with payloads in the queue orders.
func temporary(ctx context.Context, payloads ...string) (box *tundish.Inbox, remove func()) {
	folder, err := os.MkdirTemp("", "tundish")
	check(err)
	box, err = tundish.Open(ctx, tundish.Options{Database: filepath.Join(folder, "inbox.db"), NoConfig: true})
	check(err)
	for _, payload := range payloads {
		_, err := box.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte(payload)})
		check(err)
	}
	return box, func() { check(errors.Join(box.Close(), os.RemoveAll(folder))) }
}

// A worker that stops gracefully. Its handler finishes the item although the shutdown has begun.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	box, remove := temporary(ctx, `{"id": 7}`)
	defer remove() // closes the inbox, after Consume has returned

	shipping := tundish.Consumer{Subscription: "shipping", Queue: "orders", Drain: 30 * time.Second}
	err := box.Consume(ctx, shipping, func(ctx context.Context, d tundish.Delivery) error {
		stop() // as if SIGTERM arrived now
		fmt.Printf("shipped %s\n", d.Payload)
		return ctx.Err() // nil, until the Drain time is over
	})
	fmt.Println("stopped:", err)
	// Output:
	// shipped {"id":7}
	// stopped: <nil>
}

// The outbox passes a prompt to an agent as a message. A service calls Run in place of RunOnce.
func ExampleInbox_MailRoute() {
	ctx := context.Background()
	box, remove := temporary(ctx)
	defer remove()
	check(box.OpenMailbox(ctx, "app.claude")) // as the agent's first hook does

	route, err := box.MailRoute("chatbot")
	check(err)
	prompts, err := box.Outbox(outbox.Options{Routes: []outbox.Route{route}})
	check(err)
	_, err = prompts.Accept(ctx, "web", "app.claude", "ann", "chat-17", "Run the tests again.", nil)
	check(err)
	_, err = prompts.RunOnce(ctx, nil)
	check(err)

	_, err = box.Pull(ctx, app.Pull{Due: true, Subscriber: "app.claude"}, os.Stdout)
	check(err)
	// Output:
	// tundish: subscription=mail:app.claude subscriber=app.claude delivered=1 more=0 unacked=0 parked=0 errors=0 dropped=0 lease=0
	// [mail:app.claude#1] from chatbot; to answer: tundish reply 1 '…'
	// Run the tests again.
}

// A program writes to an agent by its name. If the agent is idle, the message wakes it.
func Example_message() {
	ctx := context.Background()
	box, remove := temporary(ctx)
	defer remove()

	sent, err := box.Send(ctx, app.Send{From: "deployer", To: "app.claude", Text: "The deploy has failed."})
	check(err)
	fmt.Println("sent message", sent.ID)
	// Output: sent message 1
}

func ExampleInbox_Publish() {
	ctx := context.Background()
	box, remove := temporary(ctx)
	defer remove()

	for range 2 {
		done, err := box.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte(`{"id": 7}`), Dedupe: "order-7"})
		check(err)
		fmt.Println(done.ID, done.Duplicate)
	}

	_, err := box.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte("no JSON")})
	fmt.Println(domain.CodeOf(err) == domain.Payload)
	// Output:
	// 1 false
	// 1 true
	// true
}

// A handler takes its own type. A payload that does not fit becomes a dead letter.
func ExampleInbox_Consume() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	box, remove := temporary(ctx, `"malformed"`, `{"id": 7}`)
	defer remove()

	shipping := tundish.Consumer{Subscription: "shipping", Queue: "orders", MaxAttempts: 25}
	type order struct{ ID int }
	check(box.Consume(ctx, shipping, tundish.Typed(func(_ context.Context, _ tundish.Delivery, o order) error {
		fmt.Println("shipped order", o.ID)
		stop()
		return nil
	})))

	job, err := box.Job(context.Background(), 1)
	check(err)
	fmt.Printf("%s is %s\n", job.Payload, job.State("shipping"))
	// Output:
	// shipped order 7
	// "malformed" is dead
}

// A parked item is a dead letter. List shows it with its error, and Unpark lets it run again.
func ExamplePark() {
	ctx := context.Background()
	box, remove := temporary(ctx, `{"id": 7}`)
	defer remove()

	working, stop := context.WithCancel(ctx)
	defer stop()
	check(box.Consume(working, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(context.Context, tundish.Delivery) error {
		stop()
		return tundish.Park(errors.New("no such address"))
	}))

	dead := app.List{Queue: "orders", Subscription: "shipping", Parked: true, Limit: -1}
	check(box.List(ctx, dead, func(item app.ItemView) error {
		fmt.Printf("%s: %s\n", item.Payload, item.Failures[0].Error)
		_, err := box.Unpark(ctx, app.Unpark{Subscription: "shipping", Items: []int64{item.ID}})
		return err
	}))
	// Output: {"id":7}: no such address
}

func ExampleRetryAfter() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	box, remove := temporary(ctx, `{"id": 7}`)
	defer remove()

	throttled := true
	check(box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Println("attempt", d.Attempt)
		if throttled {
			throttled = false
			return tundish.RetryAfter(time.Second)
		}
		stop()
		return nil
	}))
	// Output:
	// attempt 1
	// attempt 1
}

// Enqueue suits a caller that does not need the item's id. On PostgreSQL it does not wait for other writers.
func ExampleInbox_Enqueue() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	box, remove := temporary(ctx)
	defer remove()

	check(box.Enqueue(ctx, tundish.Message{Queue: "orders", Payload: []byte(`{"id": 7}`)}))

	check(box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Println(string(d.Payload))
		stop()
		return nil
	}))
	// Output: {"id":7}
}
