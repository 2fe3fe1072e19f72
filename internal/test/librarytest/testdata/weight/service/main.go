// Service is the shop with tundish. It places an order, ships it in a worker, and exits. Its argument
// is the inbox.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/internal/test/librarytest/testdata/weight/shop"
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
	db := must(shop.Open())
	box := must(tundish.Open(ctx, tundish.Options{Database: os.Args[1], NoConfig: true, AppDB: db}))
	defer box.Close()
	publish := func(tx *sql.Tx) error {
		_, err := box.PublishSQLTx(ctx, tx, tundish.Message{Queue: "orders", Key: new("7"), Payload: []byte("7")})
		return err
	}
	go shop.Serve(db, publish)
	go box.PublishEvery(ctx, "reports", "daily", func(t time.Time) time.Time { return t.AddDate(0, 0, 1) })

	must(shop.Order(ctx, db, "coffee", publish))
	must(box.Cancel(ctx, "orders", "7"))
	must(shop.Order(ctx, db, "tea", publish))
	must(box.JobByKey(ctx, "orders", "7"))
	must(0, box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		fmt.Println("shipped", d.Key)
		stop()
		return nil
	}))
}
