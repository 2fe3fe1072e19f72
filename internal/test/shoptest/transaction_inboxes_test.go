package shoptest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: LIB-8.5
func TestMessagesGoOnlyToTheirOwnInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		s := openShop(t, folder)
		moveTo := func(file string) string {
			check(s.Close())
			s = s.beside(t, filepath.Join(folder, file))
			check(s.move())
			return payloadsOf(s.Inbox, "orders")
		}
		s.commit(order("1"))
		equal(t, "a mistyped path", moveTo("typo.db"), "")
		equal(t, "its warnings", s.warnings("wait for another inbox"), 1)

		check(os.Rename(filepath.Join(folder, "inbox.db"), filepath.Join(folder, "moved.db")))
		equal(t, "the moved inbox", moveTo("moved.db"), "1")
		equal(t, "its log", s.log.String(), "")

		s.commit(order("2"))
		equal(t, "a new inbox in the first place", moveTo("inbox.db"), "2")
		equal(t, "its lines", []int{s.warnings("\n"), s.warnings("adopted the messages")}, []int{1, 1})
	})
}

// samePath gives a second inbox the first path of the shop's, as a container with its own volume does.
// The shop's inbox is in first.db afterward.
type samePath struct {
	t      *testing.T
	folder string
	shop   *shop
}

func openAtSamePath(t *testing.T) *samePath {
	p := &samePath{t: t, folder: t.TempDir()}
	p.shop = openShop(t, p.folder)
	check(p.shop.Close())
	check(os.Rename(filepath.Join(p.folder, "inbox.db"), filepath.Join(p.folder, "first.db")))
	p.restart()
	return p
}

func (p *samePath) restart() { p.shop = p.shop.beside(p.t, filepath.Join(p.folder, "first.db")) }

func (p *samePath) second() *shop { return p.shop.beside(p.t, filepath.Join(p.folder, "inbox.db")) }

// Rules: LIB-8.5
func TestInboxAtTheSamePathLeavesTheRowsOfOneThatIsActive(t *testing.T) {
	for sign, show := range map[string]func(*samePath){
		"it still runs": func(p *samePath) { p.restart() },
		"it has started once since": func(p *samePath) {
			p.restart()
			check(p.shop.Close())
		},
		"it has added a row since": func(p *samePath) {
			must(p.shop.db.Exec(`INSERT INTO tundish_relay (inbox, token, queue, release_at, expires_at, payload)
				SELECT inbox, token || 'B', 'notices', 0, 0, payload FROM tundish_relay`))
		},
	} {
		t.Run(sign, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := openAtSamePath(t)
				p.shop.commit(order("1"))
				var second *shop
				if sign == "it still runs" {
					second = p.second()
				} else {
					check(p.shop.Close())
					second = p.second()
					show(p)
				}

				check(second.move())
				p.restart()
				check(p.shop.move())

				equal(t, "the second inbox", payloadsOf(second.Inbox, "orders"), "")
				equal(t, "its warnings", second.warnings("wait for another inbox"), 1)
				equal(t, "the first inbox", payloadsOf(p.shop.Inbox, "orders"), "1")
			})
		})
	}
}

// Rules: LIB-8.5, LIB-8.13
func TestRunningInboxKeepsItsRowsAfterAFailedCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openAtSamePath(t)
		p.shop.commit(order("1"))
		must(p.shop.db.Exec("ALTER TABLE tundish_relay RENAME TO unreadable"))
		time.Sleep(1500 * time.Millisecond)
		must(p.shop.db.Exec("ALTER TABLE unreadable RENAME TO tundish_relay"))
		second := p.second()

		check(second.move())

		equal(t, "the second inbox", payloadsOf(second.Inbox, "orders"), "")
	})
}

// Rules: LIB-8.5, LIB-8.13
func TestRunningInboxKeepsRowsThatHaveWaitedForLong(t *testing.T) {
	short.Skip(t) // it needs the real clock
	p := openAtSamePath(t)
	p.shop.commit(order("1"))
	must(p.shop.db.Exec("UPDATE tundish_relay SET token = ?", fmt.Sprintf("%x-A", time.Now().Add(-time.Hour).Unix())))
	check(p.shop.Close())
	p.restart()
	second := p.second()

	check(second.move())

	equal(t, "the second inbox", payloadsOf(second.Inbox, "orders"), "")
}

// Rules: LIB-8.5, LIB-8.9
func TestNeighborsLaterRowsAreLeftAndNamedOnceTheyStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openAtSamePath(t)
		check(p.second().Close())
		p.shop.commit(order("1"))
		check(p.shop.Close())

		second := p.second()
		defer inBackground(second.Relay)()
		time.Sleep(4 * time.Minute)
		equal(t, "the log at first", second.log.String(), "")
		time.Sleep(2 * time.Minute)

		equal(t, "warnings", second.warnings("wait for another inbox"), 1)
		equal(t, "orders", payloadsOf(second.Inbox, "orders"), "")
	})
}

// Rules: LIB-8.2
func TestDatabasesAtTheSamePathKeepTheirOwnReceipts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		interruptMove := func(payload, volume string) {
			s := openShop(t, folder)
			must(s.db.Exec(refuseDeletes))
			s.commit(order(payload))
			equal(t, "the interrupted move", domain.CodeOf(s.move()), domain.IO)
			must(s.db.Exec("DROP TRIGGER refuse"))
			check(s.Close())
			check(s.db.Close())
			check(os.Rename(filepath.Join(folder, "shop.db"), filepath.Join(folder, volume)))
		}
		interruptMove("1", "first")
		interruptMove("2", "second")
		time.Sleep(48 * time.Hour)

		check(os.Rename(filepath.Join(folder, "first"), filepath.Join(folder, "shop.db")))
		s := openShop(t, folder)
		check(s.move())

		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2")
		equal(t, "rows left", s.rows(), 0)
	})
}
