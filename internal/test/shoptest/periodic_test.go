package shoptest

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/tundishtest"
)

const week = 7 * 24 * time.Hour

func every(d time.Duration) func(time.Time) time.Time {
	return func(t time.Time) time.Time { return t.Add(d) }
}

func onTheHour(t time.Time) time.Time { return t.Truncate(time.Hour).Add(time.Hour) }

// publishFor runs a schedule for a time.
func publishFor(box *tundish.Inbox, d time.Duration, key string, next func(time.Time) time.Time) {
	ctx, stop := context.WithTimeout(context.Background(), d)
	defer stop()
	check(box.PublishEvery(ctx, "reports", key, next))
}

// runsSince returns the time from start to each run in the queue reports.
func runsSince(box *tundish.Inbox, start time.Time) string {
	var runs []string
	for payload := range strings.FieldsSeq(payloadsOf(box, "reports")) {
		var run struct{ Due time.Time }
		check(json.Unmarshal([]byte(payload), &run))
		runs = append(runs, run.Due.Sub(start).String())
	}
	return strings.Join(runs, " ")
}

// Rules: LIB-12.1, LIB-12.2, LIB-12.3, LIB-12.4
func TestPeriodicJobOverRestarts(t *testing.T) {
	monthly := func(t time.Time) time.Time { return t.UTC().AddDate(0, 1, 0) }
	for name, row := range map[string]struct {
		scene func(box *tundish.Inbox)
		want  string
	}{
		"each second, with faster restarts": {func(box *tundish.Inbox) {
			for range 11 {
				publishFor(box, 300*time.Millisecond, "k", every(time.Second))
			}
		}, "1s 2s 3s"},
		"each month": {func(box *tundish.Inbox) {
			for range 3 {
				publishFor(box, 3*week, "k", monthly)
			}
		}, "744h0m0s 1440h0m0s"},
		"an outage of months": {func(box *tundish.Inbox) {
			publishFor(box, 90*time.Minute, "k", onTheHour)
			time.Sleep(9000 * time.Hour)
			publishFor(box, time.Hour, "k", onTheHour)
		}, "1h0m0s 2h0m0s 9002h0m0s"},
		"changed to a shorter period": {func(box *tundish.Inbox) {
			publishFor(box, time.Minute, "k", every(week))
			publishFor(box, 2*time.Hour, "k", onTheHour)
		}, "1h0m0s 2h0m0s"},
		"changed to a longer period": {func(box *tundish.Inbox) {
			publishFor(box, time.Minute, "k", onTheHour)
			publishFor(box, week+2*time.Hour, "k", every(week))
		}, "1h0m0s 169h0m0s"},
		"removed": {func(box *tundish.Inbox) {
			publishFor(box, time.Minute, "k", onTheHour)
			publishFor(box, 3*time.Hour, "other", every(150*time.Minute))
		}, "2h31m0s"},
		"ended": {func(box *tundish.Inbox) {
			last := time.Now().Add(time.Hour)
			for range 2 {
				check(box.PublishEvery(context.Background(), "reports", "k", func(t time.Time) time.Time {
					if t.Before(last) {
						return last
					}
					return time.Time{}
				}))
			}
		}, "1h0m0s"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				box, start := tundishtest.Open(t, tundish.Options{}), time.Now()
				row.scene(box)
				equal(t, "the runs", runsSince(box, start), row.want)
			})
		})
	}
}

// Rules: LIB-12.4
func TestPublishEveryRefusesBadInput(t *testing.T) {
	ctx, box := t.Context(), tundishtest.Open(t, tundish.Options{})
	for want, err := range map[string]error{
		"queue name is empty":       box.PublishEvery(ctx, "", "k", onTheHour),
		"key is empty":              box.PublishEvery(ctx, "reports", "", onTheHour),
		"is nil":                    box.PublishEvery(ctx, "reports", "k", nil),
		"a time after the argument": box.PublishEvery(ctx, "reports", "k", every(0)),
	} {
		if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Rules: LIB-12.5
func TestPeriodicJobOutlastsALockedInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, start := t.TempDir(), time.Now()
		s := openShop(t, folder)
		stop := inBackground(func(ctx context.Context) error { return s.PublishEvery(ctx, "reports", "k", every(20*time.Second)) })
		synctest.Wait()
		must(s.db.Exec("ATTACH ? AS inbox; BEGIN IMMEDIATE", filepath.Join(folder, "inbox.db")))
		time.Sleep(50 * time.Second)
		must(s.db.Exec("ROLLBACK"))
		time.Sleep(5 * time.Second)
		stop()
		equal(t, "the runs", runsSince(s.Inbox, start), "20s")
		equal(t, "warnings", s.warnings("a periodic job cannot be published now"), 1)
	})
}

// Rules: LIB-12.4
func TestPeriodicJobOutlastsAMissingHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, start := openShop(t, t.TempDir()), time.Now()
		publishFor(s.Inbox, 270*time.Minute, "k", func(t time.Time) time.Time {
			if t.Sub(start).Truncate(time.Hour) == time.Hour {
				return start.Add(time.Hour)
			}
			return onTheHour(t)
		})
		equal(t, "the runs", runsSince(s.Inbox, start), "1h0m0s 3h0m0s 4h0m0s")
		equal(t, "warnings", s.warnings("gave no later run"), 1)
	})
}

// Rules: LIB-12.6
func TestSecondScheduleWithAKeyIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box, start := tundishtest.Open(t, tundish.Options{}), time.Now()
		tryAgain := func(queue, key string) error {
			ctx, stop := context.WithTimeout(t.Context(), time.Second)
			defer stop()
			return box.PublishEvery(ctx, queue, key, onTheHour)
		}
		first, endFirst := context.WithCancel(t.Context())
		defer inBackground(func(context.Context) error { return box.PublishEvery(first, "reports", "k", onTheHour) })()
		synctest.Wait()
		equal(t, "the same key", domain.CodeOf(tryAgain("reports", "k")), domain.Invalid)
		equal(t, "another queue", tryAgain("bills", "k"), nil)
		equal(t, "another key", tryAgain("reports", "other"), nil)
		ended, end := context.WithCancel(t.Context())
		end()
		equal(t, "the same key with an ended context", box.PublishEvery(ended, "reports", "k", onTheHour), nil)

		time.AfterFunc(time.Minute, func() {
			equal(t, "the key of the replacement", domain.CodeOf(tryAgain("reports", "k")), domain.Invalid)
		})
		endFirst() // the replacement does not wait for the first call to return
		publishFor(box, 90*time.Minute, "k", onTheHour)
		equal(t, "the runs", runsSince(box, start), "1h0m0s")
	})
}

// Rules: LIB-12.7
func TestSchedulesThatAreDueTogetherWorkOneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box, start := tundishtest.Open(t, tundish.Options{}), time.Now()
		var working, overlaps atomic.Int32
		slowly := func(t time.Time) time.Time {
			if working.Add(1) > 1 {
				overlaps.Add(1)
			}
			defer working.Add(-1)
			time.Sleep(time.Second) // on the fake clock
			return onTheHour(t)
		}
		var calls sync.WaitGroup
		for n := range 20 {
			calls.Go(func() { publishFor(box, 90*time.Minute, fmt.Sprint(n), slowly) })
			calls.Go(func() { publishFor(box, 2500*time.Millisecond, fmt.Sprint("ends early ", n), slowly) })
		}
		calls.Wait()
		equal(t, "overlaps", overlaps.Load(), 0)
		equal(t, "the runs", runsSince(box, start), strings.TrimSpace(strings.Repeat("1h0m0s ", 20)))
	})
}
