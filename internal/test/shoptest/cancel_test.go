package shoptest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/tundishtest"
)

func keyed(key string) tundish.Message {
	return tundish.Message{Queue: "orders", Key: &key, Payload: fmt.Appendf(nil, "%q", key)}
}

// cancel describes the result of a cancel in the queue orders.
func cancel(box *tundish.Inbox, key string) string {
	n, err := box.Cancel(context.Background(), "orders", key)
	if errors.Is(err, tundish.ErrTooLate) {
		return fmt.Sprint(n, ", too late")
	}
	return fmt.Sprint(must(n, err))
}

// Rules: LIB-13.1, LIB-13.2
func TestCancelStopsOnlyJobsThatHaveYetToRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, handled := openShop(t, t.TempDir()), []string{}
		publish := func(keys ...string) {
			for _, key := range keys {
				must(s.Publish(t.Context(), keyed(key)))
			}
		}
		publish("done", "reused", "dead", "retrying", "running", "running", "waiting", "reused", "kept")
		later := keyed("waiting")
		later.Release, later.Dedupe = tundish.After(time.Minute), "d"
		must(s.Publish(t.Context(), later))
		finish := make(chan struct{})
		stop := s.consume("s", func(_ context.Context, d tundish.Delivery) error {
			handled = append(handled, d.Key)
			switch d.Key {
			case "dead":
				return tundish.Park(nil)
			case "retrying":
				return errors.New("refused")
			case "running":
				<-finish
			}
			return nil
		})
		synctest.Wait()

		for key, want := range map[string]string{
			"done": "0, too late", "dead": "0, too late", "running": "1, too late", "retrying": "1", "waiting": "2", "reused": "1", "unknown": "0",
		} {
			equal(t, key, cancel(s.Inbox, key), want)
		}
		equal(t, "a second cancel", cancel(s.Inbox, "waiting"), "0")
		equal(t, "the reminder is a duplicate", must(s.Publish(t.Context(), later)).Duplicate, false)
		close(finish)
		time.Sleep(2 * time.Minute)
		stop()
		equal(t, "handled", handled, []string{"done", "reused", "dead", "retrying", "running", "kept", "waiting"})
		equal(t, "the job that was running", must(s.JobByKey(t.Context(), "orders", "running")).State("s"), tundish.JobDone)
		equal(t, "damage", must(s.Check(t.Context())), nil)
		_, err := s.Cancel(t.Context(), "orders", "")
		equal(t, "an empty key", domain.CodeOf(err), domain.Invalid)
	})
}

// Rules: LIB-13.2
func TestCancelIsTooLateIfAnySubscriptionHasTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		s.consumeOnce(tundish.Consumer{Subscription: "idle", Queue: "orders", Filter: `.key != "only mine"`})
		for _, key := range []string{"done", "only mine", "running"} {
			must(s.Publish(t.Context(), keyed(key)))
		}
		defer s.consume("s", func(ctx context.Context, d tundish.Delivery) error {
			if d.Key == "running" {
				<-ctx.Done()
			}
			return nil
		})()
		synctest.Wait()

		equal(t, "done in one", cancel(s.Inbox, "done"), "1, too late")
		equal(t, "done in all that want it", cancel(s.Inbox, "only mine"), "0, too late")
		equal(t, "running in one", cancel(s.Inbox, "running"), "0, too late")
		equal(t, "the items", payloadsOf(s.Inbox, "orders"), `"only mine" "running"`)
	})
}

// consumeOnce creates a consumer's subscription.
func (s *shop) consumeOnce(c tundish.Consumer) {
	stop := inBackground(func(ctx context.Context) error {
		return s.Consume(ctx, c, func(context.Context, tundish.Delivery) error { return nil })
	})
	synctest.Wait()
	stop()
}

// Rules: LIB-13.3
func TestCancelStopsJobsInTheApplicationsDatabase(t *testing.T) {
	ctx, s := t.Context(), openShop(t, t.TempDir())
	otherQueue := keyed("k")
	otherQueue.Queue = "refunds"
	s.commit(slices.Concat([]tundish.Message{keyed("k"), otherQueue}, slices.Repeat([]tundish.Message{order("1")}, 600), []tundish.Message{keyed("k")})...)
	must(s.db.Exec("CREATE TABLE saved AS SELECT * FROM tundish_relay"))

	equal(t, "in two batches", cancel(s.Inbox, "k"), "2")
	equal(t, "again", cancel(s.Inbox, "k"), "0")
	_, err := s.JobByKey(ctx, "orders", "k")
	equal(t, "the lookup", domain.CodeOf(err), domain.NotFound)
	equal(t, "the error names the cancel", strings.Contains(err.Error(), "it was cancelled"), true)

	check(s.move())
	must(s.db.Exec("INSERT INTO tundish_relay SELECT * FROM saved")) // as a restore does
	check(s.move())
	equal(t, "the other orders", len(payloadsOf(s.Inbox, "orders")), len("1 ")*600-1)
	equal(t, "the other queue", payloadsOf(s.Inbox, "refunds"), `"k"`)
	equal(t, "scheduled", len(must(s.ListScheduled(ctx, "", -1))), 0)
	equal(t, "rows", s.rows(), 0)
}

// Rules: LIB-13.3
func TestCancelOfARecentJobDoesNotWaitForTheApplicationsLock(t *testing.T) {
	db := must(sql.Open("sqlite3", filepath.Join(t.TempDir(), "shop.db")))
	defer db.Close()
	must(db.Exec("PRAGMA journal_mode = WAL"))
	s := &shop{db: db, Inbox: tundishtest.Open(t, tundish.Options{AppDB: db})}
	s.commit(keyed("k"))
	open := s.begin(keyed("other"))
	defer open.Rollback()
	equal(t, "the result", cancel(s.Inbox, "k"), "1")
}
