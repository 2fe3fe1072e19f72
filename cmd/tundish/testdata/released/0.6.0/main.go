// This program was written against the release 0.6.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"
	"sync"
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
	ctx := context.Background()
	box := must(tundish.Open(ctx, tundish.Options{Database: "inbox.db", NoConfig: true}))
	defer box.Close()

	must(box.Publish(ctx, tundish.Message{Queue: "reports", Key: new("trial"), Payload: []byte(`{}`), Release: tundish.At(time.Now().Add(time.Hour))}))
	fmt.Println("cancelled:", must(box.Cancel(ctx, "reports", "trial")))

	working, stop := context.WithCancel(ctx)
	var schedule sync.WaitGroup
	defer schedule.Wait()
	schedule.Go(func() {
		must(0, box.PublishEvery(working, "reports", "often", func(t time.Time) time.Time { return t.Add(time.Second) }))
	})
	var once sync.Once
	must(0, box.Consume(working, tundish.Consumer{Subscription: "reporting", Queue: "reports"}, func(_ context.Context, d tundish.Delivery) error {
		once.Do(func() { fmt.Println("handled", d.Key) })
		stop()
		return nil
	}))
}
