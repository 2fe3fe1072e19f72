// This program was written against the release 0.8.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/tundish-go/tundish"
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

	account := "ann"
	for cents := range 3 {
		must(box.Publish(ctx, tundish.Message{Queue: "postings", Key: &account, Payload: fmt.Append(nil, cents)}))
	}
	ledger := tundish.Consumer{Subscription: "ledger", Queue: "postings", Workers: 3, OrderByKey: true, Timeout: time.Hour, DeleteAfter: time.Hour}
	must(0, box.Consume(ctx, ledger, func(ctx context.Context, d tundish.Delivery) error {
		_, hasDeadline := ctx.Deadline()
		fmt.Printf("%s %t\n", d.Payload, hasDeadline)
		if d.ID == 3 {
			stop()
		}
		return nil
	}))
	must(0, box.SetPaused(context.Background(), "ledger", true))
}
