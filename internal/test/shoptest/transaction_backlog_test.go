package shoptest

import (
	"context"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/tundishtest"
)

func ignore(context.Context, tundish.Delivery) error { return nil }

// Rules: LIB-8.9
func TestPublisherWarnsAfterFiveMinutesThatNobodyMovesItsRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		s.commit(order("1"))
		time.Sleep(299 * time.Second)
		equal(t, "the log before", s.log.String(), "")
		time.Sleep(2 * time.Second)
		equal(t, "warnings", s.warnings("or call Relay"), 1)
		time.Sleep(time.Hour)
		equal(t, "warnings an hour later", s.warnings("or call Relay"), 2)

		check(s.move())
		time.Sleep(24 * time.Hour)
		equal(t, "warnings after the move", s.warnings("\n"), 2)
	})
}

// Rules: LIB-8.9
func TestPublisherWarnsOfTheRowsOfALongTransaction(t *testing.T) {
	for _, length := range []time.Duration{2 * time.Second, 20 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			s := openShop(t, t.TempDir())
			s.db.SetMaxOpenConns(2) // so a check does not wait for the commit
			tx := s.begin(order("1"))
			time.Sleep(length)
			check(tx.Commit())

			time.Sleep(max(length, 5*time.Minute))

			equal(t, "warnings after a transaction of "+length.String(), s.warnings("or call Relay"), 1)
		})
	}
}

// Rules: LIB-8.13
func TestPublisherWithoutWaitingRowsLeavesTheDatabaseAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		check(s.begin(order("1")).Rollback())
		time.Sleep(2 * time.Hour)

		onlyConnection := must(s.db.Conn(t.Context()))
		defer onlyConnection.Close()
		before := s.db.Stats().WaitCount
		time.Sleep(24 * time.Hour)

		equal(t, "requests for a connection", s.db.Stats().WaitCount, before)
	})
}

// Rules: LIB-8.9
func TestRowsThatWaitedThroughAnOutageAreNamedOnlyIfTheyStay(t *testing.T) {
	for _, isMoved := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			folder := t.TempDir()
			s := openShop(t, folder)
			s.commit(order("1"))
			check(s.Close())
			time.Sleep(time.Hour)

			s = openShop(t, folder)
			time.Sleep(10 * time.Second)
			if isMoved {
				check(s.move())
			}
			time.Sleep(time.Minute)

			equal(t, "it has warned", s.warnings("or call Relay") > 0, !isMoved)
		})
	}
}

// Rules: LIB-8.11
func TestOverviewCountsEachDueRowOnceAndWritesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		stop := s.consume("shipping", ignore)
		synctest.Wait()
		stop()
		figures := func() []int64 {
			sub := must(s.Overview(t.Context())).Subscriptions[0]
			return []int64{sub.Unread, sub.Age, must(s.Status(t.Context()))[0].Unread}
		}
		delayed := func(d time.Duration) tundish.Message {
			return tundish.Message{Queue: "orders", Payload: []byte("2"), Release: tundish.After(d)}
		}

		s.commit(delayed(10*time.Second), delayed(time.Hour), tundish.Message{Queue: "notices", Payload: []byte("0")})
		time.Sleep(30 * time.Second)
		equal(t, "a delayed row", figures(), []int64{1, 20, 1})
		s.commit(order("1"))
		equal(t, "another row", figures(), []int64{2, 20, 2})
		equal(t, "rows after the readings", s.rows(), 4)

		must(s.db.Exec(refuseDeletes))
		equal(t, "the interrupted move", domain.CodeOf(s.move()), domain.IO)
		equal(t, "rows that are in both databases", figures(), []int64{2, 20, 2})
	})
}

// Rules: LIB-8.11
func TestOverviewInTheOnlyConnectionsTransactionSaysWhatItLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		tx := s.begin()
		defer tx.Rollback()
		must(s.Overview(t.Context()))
		equal(t, "warnings", s.warnings("no free connection"), 1)
	})
}

// Rules: LIB-8.12
func TestOpenWarnsOfADatabaseThatASecondConnectionBreaks(t *testing.T) {
	file := "file:" + filepath.ToSlash(filepath.Join(t.TempDir(), "shop.db"))
	for _, c := range []struct {
		name, source, setting string
		connections           int
		want                  string
	}{
		{"memory", ":memory:", "SELECT 1", 0, "is in memory"},
		{"memory with one connection", ":memory:", "SELECT 1", 1, ""},
		{"dirty reads", file, "PRAGMA read_uncommitted = 1", 0, "that you roll back"},
		{"dirty reads with one connection", file, "PRAGMA read_uncommitted = 1", 1, ""},
		{"a file", file, "SELECT 1", 0, ""},
	} {
		db := must(sql.Open("sqlite3", c.source))
		db.SetMaxOpenConns(c.connections)
		must(db.Exec(c.setting))
		var log sharedLog
		check(tundishtest.Open(t, tundish.Options{AppDB: db, Log: log.logger()}).Close())
		check(db.Close())
		if got := log.String(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: the log is %q", c.name, got)
		}
	}
}

// Rules: LIB-8.10
func TestWorkerStopsWhileTheApplicationsLockIsHeld(t *testing.T) {
	short.Skip(t)
	folder := t.TempDir()
	const patient = "?_txlock=immediate&_busy_timeout=600000&_journal_mode=WAL&_pragma=busy_timeout(600000)&_pragma=journal_mode(wal)"
	source := "file:" + filepath.ToSlash(filepath.Join(folder, "shop.db")) + patient
	s := &shop{db: must(sql.Open("sqlite3", source))}
	defer s.db.Close()
	s.db.SetMaxOpenConns(1) // so the delete waits in the connection that has prepared the insert
	s = s.beside(t, filepath.Join(folder, "inbox.db"))
	s.commit(order("1"))
	otherProcess := must(sql.Open("sqlite3", source))
	defer otherProcess.Close()
	lockHolder := must(otherProcess.Begin())
	defer lockHolder.Rollback()

	handled := make(chan struct{})
	stop := s.consume("shipping", func(context.Context, tundish.Delivery) error { close(handled); return nil })
	<-handled
	stop() // no call may wait for the lock, which is held until the test ends
	equal(t, "the last move", domain.CodeOf(s.move()), domain.IO)
	check(s.Close())
}

// A service that was written for 0.5.0 has told its migrations only of tundish_relay.
//
// Rules: LIB-8.2, LIB-8.9
func TestMigrationThatDropsTheRegistryStopsNeitherWarningsNorMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		must(s.db.Exec("DROP TABLE tundish_relay_inboxes"))
		s.commit(order("1"))
		time.Sleep(6 * time.Minute)
		equal(t, "warnings", s.warnings("or call Relay"), 1)

		equal(t, "the move's error", s.move(), nil)
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1")
	})
}
