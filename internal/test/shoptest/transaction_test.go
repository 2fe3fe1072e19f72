package shoptest

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/tundishtest"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func order(payload string) tundish.Message {
	return tundish.Message{Queue: "orders", Payload: []byte(payload)}
}

func publishAll(box *tundish.Inbox, queue string, payloads ...string) {
	for _, payload := range payloads {
		must(box.Publish(context.Background(), tundish.Message{Queue: queue, Payload: []byte(payload)}))
	}
}

// payloadsOf returns the payloads of a queue, separated by spaces.
func payloadsOf(box *tundish.Inbox, queue string) string {
	var all []string
	check(box.List(context.Background(), app.List{Queue: queue, Limit: -1}, func(v app.ItemView) error {
		all = append(all, string(v.Payload))
		return nil
	}))
	return strings.Join(all, " ")
}

// shop is a service with its own database, whose pool has one connection.
type shop struct {
	*tundish.Inbox
	db  *sql.DB
	log sharedLog
}

// sharedLog is a log that a test can read while the inbox's watchdog may write to it.
type sharedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *sharedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *sharedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (l *sharedLog) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// warnings counts the lines of the log that have a text.
func (s *shop) warnings(text string) int { return strings.Count(s.log.String(), text) }

// beside opens another process with the same database, and the inbox at a path.
func (s *shop) beside(t *testing.T, inbox string) *shop { return s.besideWith(t, inbox, nil) }

func (s *shop) besideWith(t *testing.T, inbox string, limits *tundish.Retention) *shop {
	other := &shop{db: s.db}
	other.Inbox = tundishtest.Open(t, tundish.Options{Database: inbox, AppDB: s.db, Retention: limits, Log: other.log.logger()})
	return other
}

func openShop(t *testing.T, folder string) *shop {
	s := &shop{db: must(sql.Open("sqlite3", filepath.Join(folder, "shop.db")))}
	t.Cleanup(func() { s.db.Close() })
	s.db.SetMaxOpenConns(1)
	must(s.db.Exec("PRAGMA journal_mode = WAL"))
	s.Inbox = tundishtest.Open(t, tundish.Options{Database: filepath.Join(folder, "inbox.db"), AppDB: s.db, Log: s.log.logger()})
	return s
}

func (s *shop) begin(messages ...tundish.Message) *sql.Tx {
	tx := must(s.db.Begin())
	for _, m := range messages {
		must(s.PublishSQLTx(context.Background(), tx, m))
	}
	return tx
}

func (s *shop) commit(messages ...tundish.Message) { check(s.begin(messages...).Commit()) }

func (s *shop) move() error {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	return s.Relay(ended)
}

func (s *shop) rows() (n int) {
	check(s.db.QueryRow("SELECT count(*) FROM tundish_relay").Scan(&n))
	return n
}

// inBackground starts a blocking call. stop ends it and waits for it.
func inBackground(run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { check(run(ctx)) })
	return func() { cancel(); running.Wait() }
}

func (s *shop) consume(subscription string, handle tundish.Handler) (stop func()) {
	return inBackground(func(ctx context.Context) error {
		return s.Consume(ctx, tundish.Consumer{Subscription: subscription, Queue: "orders"}, handle)
	})
}

// Rules: LIB-8.1, LIB-8.2
func TestWorkerGetsOnlyCommittedMessagesAndGetsThemSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, got := openShop(t, t.TempDir()), make(chan string, 9)
		stopFirst := s.consume("first", func(context.Context, tundish.Delivery) error { return nil })
		synctest.Wait()
		defer s.consume("second", func(_ context.Context, d tundish.Delivery) error { got <- string(d.Payload); return nil })()
		stopFirst() // the second worker must take over the moving
		time.Sleep(time.Second)

		check(s.begin(order("-1")).Rollback())
		s.commit(order("1"), tundish.Message{Queue: "notices", Payload: []byte(`{ "a": 1 }`)}, order("2"))
		time.Sleep(20 * time.Millisecond)
		equal(t, "handled", len(got), 2)
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2")
		equal(t, "a queue without a worker", payloadsOf(s.Inbox, "notices"), `{"a":1}`)
		equal(t, "rows left", s.rows(), 0)
	})
}

// Rules: LIB-8.1
func TestBadMessageIsRefusedAndTheTransactionGoesOn(t *testing.T) {
	s := openShop(t, t.TempDir())
	tx := s.begin(order("1"))
	for cause, m := range map[string]tundish.Message{
		"not valid JSON":  order("{"),
		"queue name":      {Payload: []byte("1")},
		"dedupe id":       {Queue: "orders", Payload: []byte("1"), Dedupe: "d"},
		"already expired": {Queue: "orders", Payload: []byte("1"), Expires: tundish.At(time.Unix(9, 0))},
	} {
		if _, err := s.PublishSQLTx(t.Context(), tx, m); !strings.Contains(fmt.Sprint(err), cause) {
			t.Errorf("%s: got %v", cause, err)
		}
	}
	plain := tundishtest.Open(t, tundish.Options{})
	_, err := plain.PublishSQLTx(t.Context(), tx, order("2"))
	equal(t, "a publish without AppDB", domain.CodeOf(err), domain.Unsupported)
	equal(t, "Relay without AppDB", domain.CodeOf(plain.Relay(t.Context())), domain.Invalid)
	check(tx.Commit())
	equal(t, "rows", s.rows(), 1)
}

// Rules: LIB-8.1
func TestInboxCannotShareTheApplicationsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "one.db")
	db := must(sql.Open("sqlite3", path))
	defer db.Close()
	_, err := tundish.Open(t.Context(), tundish.Options{Database: path, NoConfig: true, AppDB: db})
	equal(t, "the code", domain.CodeOf(err), domain.Invalid)
}

const refuseDeletes = "CREATE TRIGGER refuse BEFORE DELETE ON tundish_relay BEGIN SELECT RAISE(ABORT, 'no deletes'); END"

// Rules: LIB-8.2
func TestInterruptedMoveRepeatsNothingAfterAMonth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		s := openShop(t, folder)
		must(s.db.Exec(refuseDeletes))
		for _, payload := range []string{"1", "2"} {
			s.commit(order(payload))
			equal(t, "the interrupted move", domain.CodeOf(s.move()), domain.IO)
			time.Sleep(31 * 24 * time.Hour)
		}
		must(s.db.Exec("DROP TRIGGER refuse"))
		s.commit(order("3"))
		check(openShop(t, folder).move())
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3")
	})
}

// Rules: LIB-8.2
func TestRelayReportsAnOutageOnceAndOutlastsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		must(s.db.Exec(refuseDeletes))
		s.commit(order("1"))
		stop := inBackground(s.Relay)
		time.Sleep(5 * time.Second)
		must(s.db.Exec("DROP TRIGGER refuse"))
		time.Sleep(time.Second)
		equal(t, "rows left", s.rows(), 0)
		stop()
		equal(t, "warnings", strings.Count(s.log.String(), "no deletes"), 1)
	})
}

// Rules: LIB-8.2
func TestSeveralRelaysMoveEachMessageOnceAndInOrder(t *testing.T) {
	short.Skip(t)
	folder := t.TempDir()
	s := openShop(t, folder)
	var want []string
	commit := func(n int) {
		var messages []tundish.Message
		for range n {
			want = append(want, strconv.Itoa(len(want)))
			messages = append(messages, order(want[len(want)-1]))
		}
		s.commit(messages...)
	}
	commit(1100) // more than two batches
	for _, other := range []*shop{openShop(t, folder), openShop(t, folder), openShop(t, folder)} {
		defer inBackground(other.Relay)()
	}
	for range 20 {
		commit(3)
		check(s.move())
	}
	equal(t, "orders", strings.Fields(payloadsOf(s.Inbox, "orders")), want)
}

// Rules: LIB-8.3
func TestRestoredDatabaseDropsAndRepeatsNothing(t *testing.T) {
	s := openShop(t, t.TempDir())
	s.commit(order("1"))
	must(s.db.Exec("CREATE TABLE backup AS SELECT * FROM tundish_relay"))
	for _, payload := range []string{"2", "3"} {
		s.commit(order(payload))
		check(s.move())
	}
	must(s.db.Exec("INSERT INTO tundish_relay SELECT * FROM backup"))
	s.commit(order("4")) // its row gets the id that order 2 had
	check(s.move())
	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4")
}

// Rules: LIB-8.4
func TestDamagedRowBlocksNoOtherAndCanBeRepaired(t *testing.T) {
	s := openShop(t, t.TempDir())
	s.commit(order("1"), order("2"), order("3"), order("4"))
	for i, damage := range []string{"payload = '{'", "token = ''", "release_at = 'soon'"} {
		must(s.db.Exec("UPDATE tundish_relay SET "+damage+" WHERE id = ?", i+1))
	}
	check(s.move())
	equal(t, "rows kept", s.rows(), 2)
	must(s.db.Exec("UPDATE tundish_relay SET payload = 1, error = NULL WHERE error LIKE '%JSON%'"))
	check(s.move())
	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "3 4 1")
	equal(t, "reports", strings.Count(s.log.String(), "cannot be published"), 2)
}

// Rules: LIB-8.4, LIB-11.2
func TestTimesCountFromTheTransactionAndNotFromTheMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		s.commit(
			tundish.Message{Queue: "orders", Payload: []byte("1"), Expires: tundish.After(time.Second)},
			tundish.Message{Queue: "orders", Payload: []byte(`"late"`), KeySelector: ".", Release: tundish.After(time.Minute)},
		)
		time.Sleep(58 * time.Second)
		find := func(key string) tundish.Job { return must(s.JobByKey(t.Context(), "orders", key)) }
		equal(t, "before any worker runs", string(find("late").Payload), `"late"`)

		defer s.consume("s", func(context.Context, tundish.Delivery) error { return nil })()
		time.Sleep(time.Second)
		equal(t, "items, after the first has expired", payloadsOf(s.Inbox, "orders"), "")
		equal(t, "rows left", s.rows(), 0)
		equal(t, "before its time", find("late").States["s"], tundish.JobWaiting)
		time.Sleep(3 * time.Second)
		equal(t, "after its time", find("late").States["s"], tundish.JobDone)
	})
}
