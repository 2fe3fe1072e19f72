// Records a service's data folder with messages in its own database, for internal/test/shoptest.
// Orders 1 to 3 are in the inbox, but their move was interrupted before it deleted their rows.
// Orders 4 to 6 have not been moved, and the last of them is scheduled.
//
// It needs Linux and bubblewrap. Build it in a checkout of the release, and run in this folder:
//
//	bwrap --ro-bind / / --dev /dev --tmpfs /srv --chdir /srv sh -c \
//		'"$0" && tar -c --owner=0 --group=0 --numeric-owner --sort=name data' PROGRAM | gzip -9n >RELEASE/relay.tar.gz
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strconv"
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

	place := func(first int, last time.Time) {
		tx := must(db.Begin())
		for i, release := range []time.Time{{}, {}, last} {
			number := strconv.Itoa(first + i)
			must(box.PublishSQLTx(ctx, tx, tundish.Message{Queue: "orders", Key: &number, Payload: []byte(number), Release: tundish.At(release)}))
		}
		must(0, tx.Commit())
	}
	place(1, time.Time{})
	must(db.Exec("CREATE TRIGGER refuse BEFORE DELETE ON tundish_relay BEGIN SELECT RAISE(ABORT, 'no deletes'); END"))
	ended, cancel := context.WithCancel(ctx)
	cancel()
	if box.Relay(ended) == nil {
		log.Fatal("the move was not interrupted")
	}
	must(db.Exec("DROP TRIGGER refuse"))
	place(4, time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC))
}
