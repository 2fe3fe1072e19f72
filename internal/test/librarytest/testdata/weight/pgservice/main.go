// Pgservice is the shop on PostgreSQL with tundish. It places an order, ships it in a worker, and exits. Its
// argument is the URL of both its own pool and the inbox.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/internal/test/librarytest/testdata/weight/pgshop"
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
	box := must(tundish.Open(ctx, tundish.Options{Database: os.Args[1], NoConfig: true}))
	defer box.Close()
	pool := must(pgshop.Open(ctx, os.Args[1]))
	publish := func(tx pgx.Tx) error {
		_, err := box.PublishTx(ctx, tx, tundish.Message{Queue: "orders", Key: new("7"), Payload: []byte("7")})
		return err
	}
	go pgshop.Serve(pool, publish)
	go box.PublishEvery(ctx, "reports", "daily", func(t time.Time) time.Time { return t.AddDate(0, 0, 1) })

	must(pgshop.Order(ctx, pool, "coffee", publish))
	must(box.Cancel(ctx, "orders", "7"))
	must(pgshop.Order(ctx, pool, "tea", publish))
	must(box.JobByKey(ctx, "orders", "7"))
	must(0, box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Println("shipped", d.Key)
		stop()
		return nil
	}))
}
