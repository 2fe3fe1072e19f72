//go:build unix

package shoptest

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/tundishtest"
)

// dump closes the shop, and returns the path of a copy of its database.
func (s *shop) dump(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "dump.db")
	check(s.Close())
	must(s.db.Exec("VACUUM INTO ?", path))
	check(s.db.Close())
	return path
}

func openShopWithDump(t *testing.T, folder, dump string) *shop {
	removeDatabase(filepath.Join(folder, "shop.db"))
	check(os.Rename(dump, filepath.Join(folder, "shop.db")))
	return openShop(t, folder)
}

// Rules: LIB-8.5, LIB-8.9
func TestInboxInUseAdoptsNothingFromACopyOfAnotherDatabase(t *testing.T) {
	for name, use := range map[string]func(*testing.T, *shop){
		"it has only been opened": func(*testing.T, *shop) {},
		"it has moved a row under 0.6.0": func(t *testing.T, s *shop) {
			s.commit(tundish.Message{Queue: "notices", Payload: []byte("0")})
			check(s.move())
			recorded := must(s.State(t.Context(), "tundish-relay/first-database"))
			must(s.CommitState(t.Context(), app.StateChange{Name: recorded.Name, Version: recorded.Version}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				folder := t.TempDir()
				production := openShop(t, folder)
				production.commit(order("1"))
				dump := production.dump(t)
				removeDatabase(filepath.Join(folder, "*.db"))
				time.Sleep(time.Minute)
				staging := openShop(t, folder)
				use(t, staging)
				staging.dump(t)

				staging = openShopWithDump(t, folder, dump)
				staging.commit(order("2"))
				check(staging.move())
				equal(t, "orders", payloadsOf(staging.Inbox, "orders"), "2")
				equal(t, "warnings", staging.warnings("\n"), 1)

				must(staging.db.Exec(staging.offeredStatement()))
				check(staging.move())
				equal(t, "orders after the offered statement", payloadsOf(staging.Inbox, "orders"), "2 1")
			})
		})
	}
}

// Rules: LIB-8.5
func TestOwnBackupIsQuietAlsoInALaterDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		openShop(t, folder).dump(t)
		removeDatabase(filepath.Join(folder, "shop.db"))
		s := openShop(t, folder)
		s.commit(order("1"))

		s = openShopWithDump(t, folder, s.dump(t))
		check(s.move())

		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1")
		equal(t, "the log", s.log.String(), "")
	})
}

// Rules: LIB-8.5
func TestWaitForTheLockDelaysAdoptionButNoOwnRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openAtSamePath(t)
		p.shop.commit(order("1"))
		check(p.shop.Close())
		second := p.second()
		second.commit(order("2"))
		defer inBackground(second.Relay)()

		time.Sleep(time.Second + time.Millisecond)
		migration := second.begin()
		time.Sleep(time.Second)
		check(migration.Commit())

		time.Sleep(2900 * time.Millisecond)
		equal(t, "orders until three seconds after the migration", payloadsOf(second.Inbox, "orders"), "2")
		time.Sleep(time.Second)
		equal(t, "orders afterward", payloadsOf(second.Inbox, "orders"), "2 1")
	})
}

// Rules: LIB-8.9
func TestWarningHasTheStatementIfTheDatabaseIsTooBusyForAdoption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openAtSamePath(t)
		p.shop.commit(order("1"))
		check(p.shop.Close())
		second := p.second()
		defer inBackground(second.Relay)()

		for end := time.Now().Add(6 * time.Minute); time.Now().Before(end); time.Sleep(1501 * time.Millisecond) {
			tx := second.begin()
			time.Sleep(500 * time.Millisecond)
			check(tx.Commit())
		}
		equal(t, "orders", payloadsOf(second.Inbox, "orders"), "")
		if second.warnings("too busy") != 1 {
			t.Fatal("the log does not name the cause once:", second.log.String())
		}

		must(second.db.Exec(second.offeredStatement()))
		time.Sleep(time.Second)
		equal(t, "orders after the offered statement", payloadsOf(second.Inbox, "orders"), "1")
	})
}

// openPatiently opens a database whose statements wait ten minutes for the lock.
func openPatiently(t *testing.T, path string) *sql.DB {
	const patient = "?_txlock=immediate&_busy_timeout=600000&_journal_mode=WAL&_pragma=busy_timeout(600000)&_pragma=journal_mode(wal)"
	db := must(sql.Open("sqlite3", "file:"+path+patient))
	t.Cleanup(func() { db.Close() })
	return db
}

// Rules: LIB-8.5
func TestRunningInboxKeepsItsRowsThroughAMigration(t *testing.T) {
	short.Skip(t) // SQLite waits for its lock on the real clock
	p := openAtSamePath(t)
	p.shop.db = openPatiently(t, filepath.Join(p.folder, "shop.db"))
	p.restart()
	p.shop.commit(order("1"))
	second := p.second()
	migration := must(p.shop.db.Begin())
	time.AfterFunc(3500*time.Millisecond, func() { check(migration.Commit()) })

	stop := inBackground(second.Relay)
	for second.warnings("\n") == 0 {
		time.Sleep(50 * time.Millisecond)
	}
	stop()

	equal(t, "warnings", second.warnings("wait for another inbox"), 1)
	equal(t, "the second inbox", payloadsOf(second.Inbox, "orders"), "")
}

// Rules: LIB-9.4
func TestTestInboxesWarnOfNoOtherAndLeaveNothing(t *testing.T) {
	s := openShop(t, t.TempDir())
	s.commit(order("1"))
	for _, isClosedByTheTest := range []bool{false, true} {
		t.Run("", func(t *testing.T) {
			test := s.beside(t, "")
			test.commit(order("2"))
			if isClosedByTheTest {
				check(test.Close())
			}
			equal(t, "rows during the test", s.rows(), 2)
			equal(t, "the log", test.log.String(), "")
		})
	}

	var registered int
	check(s.db.QueryRow("SELECT count(*) FROM tundish_relay_inboxes").Scan(&registered))
	equal(t, "rows and registrations", []int{s.rows(), registered}, []int{1, 1})
}

// Rules: LIB-9.4
func TestTestEndsIfItsDatabaseIsClosedOrLocked(t *testing.T) {
	short.Skip(t)
	for name, block := range map[string]func(suite *testing.T, db *sql.DB, path string){
		"closed": func(_ *testing.T, db *sql.DB, _ string) { check(db.Close()) },
		"locked": func(suite *testing.T, _ *sql.DB, path string) {
			tx := must(openPatiently(suite, path).Begin())
			suite.Cleanup(func() { check(tx.Rollback()) })
		},
		"without a free connection": func(suite *testing.T, db *sql.DB, _ string) {
			conn := must(db.Conn(suite.Context()))
			suite.Cleanup(func() { check(conn.Close()) })
		},
	} {
		path := filepath.Join(t.TempDir(), "shop.db")
		s := &shop{db: openPatiently(t, path)}
		s.db.SetMaxOpenConns(1)
		t.Run(name, func(test *testing.T) {
			s.Inbox = tundishtest.Open(test, tundish.Options{AppDB: s.db})
			s.commit(order("1"))
			block(t, s.db, path)
		})

		if name == "locked" {
			var timeoutMillis int
			check(s.db.QueryRow("PRAGMA busy_timeout").Scan(&timeoutMillis))
			equal(t, "the busy timeout afterward", timeoutMillis, 600000)
		}
		equal(t, "rows in the database that was "+name, (&shop{db: openPatiently(t, path)}).rows(), 1)
	}
}
