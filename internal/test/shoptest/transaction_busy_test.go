package shoptest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
)

// Rules: LIB-8.6
func TestMessagesMoveWhileAPublisherKeepsTheLock(t *testing.T) {
	s := openService(t, t.TempDir())
	s.db.SetMaxOpenConns(4)
	must(s.db.Exec("PRAGMA journal_mode = WAL"))
	defer inBackground(s.Relay)()
	tx := s.begin()
	defer tx.Rollback()

	publishUntil := func(what, ending string, isReached func() bool) {
		for start := time.Now(); !isReached(); time.Sleep(5 * time.Millisecond) {
			if time.Since(start) > 20*time.Second {
				t.Fatalf("waited in vain for %s; the orders are %q", what, payloadsOf(s.Inbox, "orders"))
			}
			must(tx.Exec("SAVEPOINT notice"))
			must(s.PublishSQLTx(t.Context(), tx, tundish.Message{Queue: "notices", Payload: []byte("0")}))
			must(tx.Exec(ending))
		}
	}
	for _, want := range []string{"1", "1 2", "1 2 3", "1 2 3 4"} {
		must(s.PublishSQLTx(t.Context(), tx, order(want[len(want)-1:])))
		must(tx.Exec("COMMIT; BEGIN IMMEDIATE")) // this leaves no gap for another writer
		publishUntil(want, "ROLLBACK TO notice", func() bool { return payloadsOf(s.Inbox, "orders") == want })
	}
	publishUntil("the delete", "RELEASE notice", func() (isEmpty bool) {
		check(tx.QueryRow("SELECT count(*) = 0 FROM tundish_relay WHERE queue = 'orders'").Scan(&isEmpty))
		return isEmpty
	})
	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4")
}

// beginDeferred begins a transaction in a second pool on the shop's file, without taking the lock.
func beginDeferred(t *testing.T, folder string) *sql.Tx {
	pool := must(sql.Open("sqlite3", "file:"+filepath.ToSlash(filepath.Join(folder, "shop.db"))+"?_txlock=deferred"))
	t.Cleanup(func() { pool.Close() })
	return must(pool.Begin())
}

// Rules: LIB-8.8
func TestDeadlineDuringAPublishLeavesTheTransactionWhole(t *testing.T) {
	folder := t.TempDir()
	s := openShop(t, folder)
	tx, lockHolder := beginDeferred(t, folder), s.begin(order("1"))
	time.AfterFunc(200*time.Millisecond, func() { check(lockHolder.Commit()) })
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()

	_, _ = s.PublishSQLTx(ctx, tx, order("2")) // on a slow machine, the deadline comes first
	<-ctx.Done()
	_, err := s.PublishSQLTx(ctx, tx, order("3"))
	equal(t, "a call after the deadline is refused", errors.Is(err, context.DeadlineExceeded), true)
	must(s.PublishSQLTx(t.Context(), tx, order("4")))
	equal(t, "the rollback's error", tx.Rollback(), nil)
	check(s.move())

	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1")
}

func TestTransactionThatAMoveHasOvertakenIsToldToBeImmediate(t *testing.T) {
	folder := t.TempDir()
	s := openShop(t, folder)
	s.commit(order("1"))
	tx := beginDeferred(t, folder)
	defer tx.Rollback()
	check(tx.QueryRow("SELECT count(*) FROM sqlite_schema").Scan(new(int)))
	check(s.move())

	_, err := s.PublishSQLTx(t.Context(), tx, order("2"))

	if !strings.Contains(fmt.Sprint(err), "_txlock=immediate") {
		t.Errorf("the error lacks the remedy: %v", err)
	}
}

func TestPublishInATransactionThatHasEndedReturnsErrTxDone(t *testing.T) {
	s := openShop(t, t.TempDir())
	for name, tx := range map[string]func() *sql.Tx{
		"the first publish": func() *sql.Tx { return s.begin() },
		"a later publish":   func() *sql.Tx { return s.begin(order("1")) },
	} {
		ended := tx()
		check(ended.Rollback())
		if _, err := s.PublishSQLTx(t.Context(), ended, order("2")); !errors.Is(err, sql.ErrTxDone) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
