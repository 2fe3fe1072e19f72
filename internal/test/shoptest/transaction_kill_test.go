package shoptest

import (
	"bufio"
	"context"
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/tundishtest"
)

var (
	kills       = flag.Int("kills", 20, "how often a service is killed")
	driver      = flag.String("driver", "sqlite3", "the driver of that service's database")
	connections = flag.Int("connections", 1, "the size of its pool")
	serveFolder = flag.String("serve", "", "be that service, in this folder")
)

// openService opens a shop that keeps all its items. The drivers spell the busy timeout differently.
func openService(t *testing.T, folder string) *shop {
	address := "file:" + filepath.ToSlash(folder) + "/shop.db?_txlock=immediate&_busy_timeout=60000&_pragma=busy_timeout(60000)"
	s := &shop{db: must(sql.Open(*driver, address))}
	t.Cleanup(func() { s.db.Close() })
	s.db.SetMaxOpenConns(*connections)
	s.Inbox = tundishtest.Open(t, tundish.Options{Database: filepath.Join(folder, "inbox.db"), AppDB: s.db, Retention: &tundish.Retention{"orders": {}}})
	return s
}

// serve ships orders, and places new ones for as long as its output is read. It rolls back every third.
func (s *shop) serve() {
	s.consume("shipping", tundish.Typed(func(ctx context.Context, _ tundish.Delivery, number int64) error {
		_, err := s.db.ExecContext(ctx, "UPDATE orders SET shipped = 1 WHERE number = ?", number)
		return err
	}))
	for i := 1; ; i++ {
		number := rand.Int64N(1 << 50)
		tx := s.begin(order(fmt.Sprint(number)))
		must(tx.Exec("INSERT INTO orders (number) VALUES (?)", number))
		if i%3 == 0 {
			check(tx.Rollback())
		} else {
			check(tx.Commit())
		}
		must(os.Stdout.WriteString(".\n"))
		time.Sleep(2 * time.Millisecond) // SQLite's lock is not fair, so leave gaps for the other writers
	}
}

// Two copies of a service share both files, and are killed again and again.
// Rules: LIB-8.1, LIB-8.2
func TestKilledServicesPublishEachCommittedOrderOnce(t *testing.T) {
	short.Skip(t)
	if *serveFolder != "" {
		openService(t, *serveFolder).serve()
	}
	folder := t.TempDir()
	s := openService(t, folder)
	must(s.db.Exec("PRAGMA journal_mode = WAL"))
	must(s.db.Exec("CREATE TABLE orders (id INTEGER PRIMARY KEY, number INTEGER UNIQUE, shipped INTEGER)"))

	var copies sync.WaitGroup
	for range 2 {
		copies.Go(func() {
			for range *kills / 2 {
				service := exec.Command(must(os.Executable()), "-test.run=^"+t.Name()+"$", "-serve", folder, "-driver", *driver, "-connections", fmt.Sprint(*connections))
				service.Stderr = os.Stderr
				output := bufio.NewScanner(must(service.StdoutPipe()))
				check(service.Start())
				for range 1 + rand.N(30) {
					output.Scan()
					equal(t, "the service's output", output.Text(), ".")
				}
				time.Sleep(rand.N(5 * time.Millisecond)) // so that the kill can hit any step
				check(service.Process.Kill())
				service.Wait()
			}
		})
	}
	copies.Wait()

	check(s.move())
	var committed string
	var shipped int
	check(s.db.QueryRow("SELECT group_concat(number, ' ' ORDER BY id), count(shipped) FROM orders").Scan(&committed, &shipped))
	equal(t, "published orders", strings.Fields(payloadsOf(s.Inbox, "orders")), strings.Fields(committed))
	t.Logf("%d orders were committed, and %d shipped between the kills", len(strings.Fields(committed)), shipped)
}
