// Records a service's data folder with a periodic job and a registered inbox, for internal/test/shoptest.
// The job's next run is due when 2040 begins. Order 1 is in the inbox, and orders 2 and 3 have not been moved.
//
// Build and run it as record-relay.go says, but write RELEASE/service.tar.gz.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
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
	must(0, os.Mkdir("data", 0o700))
	db := must(sql.Open("sqlite3", "data/shop.db"))
	defer db.Close()
	db.SetMaxOpenConns(1)
	box := must(tundish.Open(ctx, tundish.Options{Database: "data/inbox.db", NoConfig: true, AppDB: db}))
	defer box.Close()

	place := func(number string) {
		tx := must(db.Begin())
		must(box.PublishSQLTx(ctx, tx, tundish.Message{Queue: "orders", Payload: []byte(number)}))
		must(0, tx.Commit())
	}
	place("1")
	running, stop := context.WithTimeout(ctx, 2*time.Second)
	defer stop()
	must(0, box.PublishEvery(running, "reports", "yearly", func(time.Time) time.Time { return time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC) }))
	must(0, box.Relay(running))
	place("2")
	place("3")
}
