//go:build unix

package shoptest

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/tundishtest"
)

func removeDatabase(path string) {
	for _, file := range must(filepath.Glob(path + "*")) {
		check(os.Remove(file))
	}
}

// replacements are the ways in which another inbox can take the place of the one at a path.
func replacements() map[string]func(t *testing.T, s *shop, path string) {
	restore := func(t *testing.T, path, backup string) {
		operator := tundishtest.Open(t, tundish.Options{Database: path})
		must(operator.Restore(t.Context(), backup))
		check(operator.Close())
	}
	otherInbox := func(t *testing.T, s *shop) string {
		other := filepath.Join(t.TempDir(), "other.db")
		check(s.beside(t, other).Close())
		return other
	}
	return map[string]func(*testing.T, *shop, string){
		"restored": func(t *testing.T, s *shop, path string) { restore(t, path, otherInbox(t, s)) },
		"restored without an identity": func(t *testing.T, _ *shop, path string) {
			backup := filepath.Join(t.TempDir(), "plain.db")
			plain := tundishtest.Open(t, tundish.Options{Database: backup})
			must(plain.Publish(t.Context(), tundish.Message{Queue: "notices", Payload: []byte("0")}))
			check(plain.Close())
			restore(t, path, backup)
		},
		"replaced": func(t *testing.T, s *shop, path string) {
			other := otherInbox(t, s)
			removeDatabase(path)
			check(os.Rename(other, path))
		},
		"deleted for a minute": func(t *testing.T, s *shop, path string) {
			removeDatabase(path)
			time.Sleep(time.Minute) // on the simulated clock
			check(s.beside(t, path).Close())
		},
	}
}

// eachReplacement runs a test with a shop, the path of its inbox, and a function that replaces that.
func eachReplacement(t *testing.T, test func(t *testing.T, s *shop, path string, replace func())) {
	for name, replace := range replacements() {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				folder := t.TempDir()
				s, path := openShop(t, folder), filepath.Join(folder, "inbox.db")
				test(t, s, path, func() { replace(t, s, path) })
			})
		})
	}
}

// Rules: LIB-8.14
func TestPublisherGivesItsRowsToTheInboxThatTakesItsPlace(t *testing.T) {
	for end, finish := range map[string]func(*shop){
		"it goes on":        func(*shop) { time.Sleep(2 * time.Second) },
		"it closes at once": func(s *shop) { check(s.Close()) },
	} {
		t.Run(end, func(t *testing.T) {
			eachReplacement(t, func(t *testing.T, s *shop, path string, replace func()) {
				s.commit(order("1"))
				replace()
				s.commit(order("2"))
				finish(s)

				worker := s.beside(t, path)
				check(worker.move())

				equal(t, "orders", payloadsOf(worker.Inbox, "orders"), "1 2")
				equal(t, "the publisher's warnings", s.warnings("has taken this one's place"), 1)
				equal(t, "the worker's log", worker.log.String(), "")
			})
		})
	}
}

// Rules: LIB-8.14
func TestIdleMoverGetsTheRowsForTheInboxThatTakesItsPlace(t *testing.T) {
	eachReplacement(t, func(t *testing.T, s *shop, path string, replace func()) {
		defer inBackground(s.Relay)()
		time.Sleep(time.Second)
		replace()

		publisher := s.beside(t, path)
		publisher.commit(order("1"))
		time.Sleep(time.Second)

		equal(t, "orders", payloadsOf(publisher.Inbox, "orders"), "1")
	})
}

// addAsKilledPublisher leaves a row, as a program does that is killed right after its commit.
func (s *shop) addAsKilledPublisher(name, payload string) {
	must(s.db.Exec(`INSERT INTO tundish_relay (inbox, token, queue, release_at, expires_at, payload) VALUES (?, printf('%x-%s', ?, ?3), 'orders', 0, 0, ?3)`,
		name, time.Now().Unix(), payload))
}

func (s *shop) onlyRegisteredName() (name string) {
	check(s.db.QueryRow("SELECT name FROM tundish_relay_inboxes").Scan(&name))
	return name
}

// Rules: LIB-8.14
func TestMoverTakesTheRowsUnderItsFormerNameWheneverTheyCome(t *testing.T) {
	eachReplacement(t, func(t *testing.T, s *shop, _ string, replace func()) {
		former := s.onlyRegisteredName()
		s.addAsKilledPublisher(former, "1")
		replace()
		defer inBackground(s.Relay)()
		time.Sleep(time.Minute)

		s.addAsKilledPublisher(former, "2")
		time.Sleep(time.Second)

		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2")
	})
}

// Rules: LIB-8.14
func TestMoverOutlastsTheTimeWithoutAnInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		s, path := openShop(t, folder), filepath.Join(folder, "inbox.db")
		defer inBackground(s.Relay)()
		synctest.Wait()
		removeDatabase(path)
		s.commit(order("1"))
		time.Sleep(time.Minute)

		check(s.beside(t, path).Close())
		time.Sleep(time.Second)

		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1")
	})
}

// Rules: LIB-8.14, LIB-8.11
func TestReaderFindsTheRowsOfTheInboxThatTakesItsPlace(t *testing.T) {
	eachReplacement(t, func(t *testing.T, s *shop, path string, replace func()) {
		replace()
		publisher := s.beside(t, path)
		stop := publisher.consume("shipping", ignore)
		synctest.Wait()
		stop()
		publisher.commit(tundish.Message{Queue: "orders", Key: new("7"), Payload: []byte("7")})

		equal(t, "the job", string(must(s.JobByKey(t.Context(), "orders", "7")).Payload), "7")
		equal(t, "unread", must(s.Overview(t.Context())).Subscriptions[0].Unread, 1)
	})
}

// offeredStatement returns the SQL of the first warning that has some.
func (s *shop) offeredStatement() string {
	return regexp.MustCompile(`statement="(.+)"`).FindStringSubmatch(s.log.String())[1]
}

// Rules: LIB-8.9
func TestWarningHasTheStatementThatRescuesTheRowsOfAnEndedProgram(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := filepath.Join(t.TempDir(), "ann's shop")
		check(os.Mkdir(folder, 0o700))
		s, path := openShop(t, folder), filepath.Join(folder, "inbox.db")
		former := s.onlyRegisteredName()
		check(s.Close())
		replacements()["restored"](t, s, path)
		worker := s.beside(t, path)
		defer inBackground(worker.Relay)()
		time.Sleep(time.Hour)

		s.addAsKilledPublisher(former, "1")
		time.Sleep(6*time.Minute + time.Second)
		equal(t, "warnings", worker.warnings("wait for another inbox"), 1)
		must(s.db.Exec(worker.offeredStatement()))
		time.Sleep(time.Second)

		equal(t, "orders", payloadsOf(worker.Inbox, "orders"), "1")
	})
}
