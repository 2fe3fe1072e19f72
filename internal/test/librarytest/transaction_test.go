package librarytest

import (
	"context"
	"crypto/rand"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/tundishtest"
)

// Rules: LIB-4.1, LIB-4.2
func TestPublishInATransactionCountsOnlyIfItCommits(t *testing.T) {
	short.Skip(t)
	ctx, database := t.Context(), pgtest.Shared(t).Address(rand.Text())
	box := open(t, database)
	_, server := address.Schema(database)
	conn, db := must(pgx.Connect(ctx, server)), must(sql.Open("pgx", server))
	defer conn.Close(ctx)
	defer db.Close()

	long := must(conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.Serializable}))
	must(long.Exec(ctx, "SELECT 1")) // its snapshot is older than the inbox
	must(box.PublishTx(ctx, long, message("q", "3")))
	savepoint := must(long.Begin(ctx))
	must(box.PublishTx(ctx, savepoint, message("q", "-1")))
	check(savepoint.Rollback(ctx))
	_, err := box.PublishTx(ctx, long, tundish.Message{Queue: "q", Payload: []byte("-2"), Dedupe: "d"})
	equal(t, "a dedupe id", domain.CodeOf(err), domain.Invalid)
	later := must(box.PublishTx(ctx, long, tundish.Message{Queue: "q", Payload: []byte("-3"), Release: tundish.After(time.Hour)}))
	must(box.PublishTx(ctx, long, tundish.Message{Queue: "q", Payload: []byte("4"), Key: new("last")}))

	for payload, end := range map[string]func(*sql.Tx) error{"1": (*sql.Tx).Commit, "-4": (*sql.Tx).Rollback} {
		tx := must(db.BeginTx(ctx, nil))
		must(box.PublishSQLTx(ctx, tx, message("q", payload)))
		check(end(tx))
	}
	must(box.Publish(ctx, message("q", "2")))
	equal(t, "while a transaction is open", payloads(t, box, app.List{Queue: "q"}), []string{"1", "2"})

	var got []string
	running, stop := context.WithCancel(ctx)
	defer stop()
	check(box.Consume(running, tundish.Consumer{Subscription: "s", Queue: "q"}, func(ctx context.Context, d tundish.Delivery) error {
		if got = append(got, string(d.Payload)); d.ID == 2 {
			return long.Commit(ctx)
		}
		if d.Key == "last" {
			stop()
		}
		return nil
	}))
	equal(t, "handled", got, []string{"1", "2", "3", "4"})
	equal(t, "the job with a key", must(box.JobByKey(ctx, "q", "last")).States["s"], tundish.JobDone)
	check(box.Unschedule(ctx, later.Scheduled))
	equal(t, "still scheduled", len(must(box.ListScheduled(ctx, "", -1))), 0)

	_, err = open(t, filepath.Join(t.TempDir(), "t.db")).PublishTx(ctx, long, message("q", "1"))
	equal(t, "in a file", domain.CodeOf(err), domain.Unsupported)
	for _, remedy := range []string{"on PostgreSQL, set Options.Database", "in SQLite, set Options.AppDB"} {
		if !strings.Contains(err.Error(), remedy) {
			t.Errorf("the error lacks %q: %v", remedy, err)
		}
	}
}

// Rules: LIB-8.1, LIB-11.2
func TestSQLiteTransactionPublishesToEitherStore(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		db := must(sql.Open("sqlite3", filepath.Join(t.TempDir(), "app.db")))
		defer db.Close()
		box := tundishtest.Open(t, tundish.Options{Database: database, AppDB: db})
		tx := must(db.Begin())
		must(box.PublishSQLTx(t.Context(), tx, message("q", "1")))
		must(box.PublishSQLTx(t.Context(), tx, tundish.Message{Queue: "r", Key: new("k"), Payload: []byte("2"), Release: tundish.After(time.Hour)}))
		check(tx.Commit())
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		check(box.Relay(ended))
		equal(t, "the scheduled job", string(must(box.JobByKey(t.Context(), "r", "k")).Payload), "2")
		equal(t, "items", payloads(t, box, app.List{Queue: "q"}), []string{"1"})
	})
}
