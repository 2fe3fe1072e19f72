// This program was written against the release 0.5.0. Never adapt it to a later one.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"log/slog"
	"os"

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
	db := must(sql.Open("sqlite3", "shop.db"))
	db.SetMaxOpenConns(1)
	options := tundish.Options{
		Database: "inbox.db", NoConfig: true, AppDB: db, Retention: &tundish.Retention{"orders": {MaxItems: 1_000_000}},
		Log: slog.New(slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	fmt.Println("options can be compared:", options != tundish.Options{})
	box := must(tundish.Open(ctx, options))
	defer box.Close()

	tx := must(db.Begin())
	must(box.PublishSQLTx(ctx, tx, tundish.Message{Queue: "orders", Key: new("7"), Payload: []byte(`{"ID":"7"}`)}))
	must(0, tx.Commit())
	fmt.Println("before:", must(box.JobByKey(ctx, "orders", "7")).State("shipping"))

	working, stop := context.WithCancel(ctx)
	ship := tundish.Typed(func(_ context.Context, _ tundish.Delivery, order struct{ ID string }) error {
		defer stop()
		_, err := fmt.Println("shipped", order.ID)
		return err
	})
	must(0, box.Consume(working, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, ship))
	must(0, box.Relay(working))
	job := must(box.Job(ctx, must(box.JobByKey(ctx, "orders", "7")).ID))
	fmt.Println("after:", job.State("shipping") == tundish.JobDone)
}
