//go:build unix

package shoptest

import (
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/tundishtest"
)

// longAfterTheRecording is a time at which the dedupe ids of the recorded rows have ended.
var longAfterTheRecording = time.Date(2027, 6, 1, 0, 0, 0, 0, time.UTC)

// wantOnlyTheMigrationLogged fails unless the log has one line, which names the copy of the old file.
func (s *shop) wantOnlyTheMigrationLogged(t *testing.T) {
	t.Helper()
	if log := s.log.String(); strings.Count(log, "\n") != 1 || !strings.Contains(log, "the old one is kept in") {
		t.Errorf("the log has:\n%s", log)
	}
}

// Rules: STO-6.7
func TestRowsOfAReleaseAreMovedOnce(t *testing.T) {
	folder := releasedShop(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(longAfterTheRecording))
		s := openShop(t, folder)
		s.commit(order("7"))
		check(s.move())
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4 5 7")
		equal(t, "the scheduled order", must(s.JobByKey(t.Context(), "orders", "6")).State("shipping"), tundish.JobWaiting)
		equal(t, "rows left", s.rows(), 0)
		s.wantOnlyTheMigrationLogged(t)
	})
}

// Rules: LIB-8.5
func TestTwoInboxesThatAReleaseHasNamedAlikeAreToldApart(t *testing.T) {
	shopFolder, billingFolder := releasedShop(t), releasedShop(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(longAfterTheRecording))
		s := openShop(t, shopFolder)
		check(s.move())
		billing := s.beside(t, filepath.Join(billingFolder, "inbox.db"))
		s.commit(order("7"))
		billing.commit(order("8"))

		check(billing.move())
		check(s.move())

		equal(t, "the shop's orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4 5 7")
		equal(t, "the other's orders", payloadsOf(billing.Inbox, "orders"), "1 2 3 8")
		s.wantOnlyTheMigrationLogged(t)
		equal(t, "the other's warnings", billing.warnings("takes a new name"), 1)
	})
}

// Rules: LIB-8.5
func TestBackupOfAReleaseGetsTheRowsThatWaitAfterTheUpgrade(t *testing.T) {
	folder, backup := releasedShop(t), releasedShop(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(longAfterTheRecording))
		s := openShop(t, folder)
		s.commit(order("7"))
		check(s.Close())

		restored := s.beside(t, filepath.Join(backup, "inbox.db"))
		check(restored.move())

		equal(t, "orders", payloadsOf(restored.Inbox, "orders"), "1 2 3 4 5 7")
	})
}

// Rules: LIB-8.10
func TestProgramStartsWhileItCannotWriteToTheDatabaseOfARelease(t *testing.T) {
	folder := releasedShop(t)
	readOnly := must(sql.Open("sqlite3", "file:"+filepath.Join(folder, "shop.db")+"?mode=ro"))
	defer readOnly.Close()

	box := tundishtest.Open(t, tundish.Options{Database: filepath.Join(folder, "inbox.db"), AppDB: readOnly})

	equal(t, "a waiting order", string(must(box.JobByKey(t.Context(), "orders", "5")).Payload), "5")
}

// Rules: STO-6.7, LIB-8.5
func TestInboxOfAReleaseKeepsItsIdentity(t *testing.T) {
	folder := releasedService(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(longAfterTheRecording))
		s := openShop(t, folder)
		s.commit(order("4"))
		var names, registered int
		check(s.db.QueryRow("SELECT count(DISTINCT inbox), (SELECT count(*) FROM tundish_relay_inboxes) FROM tundish_relay").Scan(&names, &registered))
		check(s.move())

		equal(t, "names in the rows", names, 1)
		equal(t, "registered inboxes", registered, 1)
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4")
		s.wantOnlyTheMigrationLogged(t)
	})
}

// Rules: STO-6.7, LIB-12.2
func TestPeriodicJobOfAReleaseKeepsItsNextRun(t *testing.T) {
	folder := releasedService(t)
	synctest.Test(t, func(t *testing.T) {
		due := time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC)
		time.Sleep(time.Until(due.Add(time.Hour)))
		s := openShop(t, folder)

		publishFor(s.Inbox, time.Minute, "yearly", every(52*week))

		equal(t, "the missed run", runsSince(s.Inbox, due), "0s")
	})
}
