package shoptest

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/tundishtest"
)

// listedSince describes the periodic jobs of a queue, with the time from start to each next run.
func listedSince(box *tundish.Inbox, queue string, start time.Time) string {
	var jobs []string
	for _, job := range must(app.InternalOf(box.Inbox).ListPeriodic(context.Background(), queue)) {
		text := fmt.Sprintf("%s/%s at %s", job.Queue, job.Key, time.Unix(job.At, 0).Sub(start))
		if !job.IsExpected {
			text += " (not expected)"
		}
		jobs = append(jobs, text)
	}
	return strings.Join(jobs, ", ")
}

// Rules: LIB-12.9, LIB-12.10, LIB-12.11
func TestNextRunIsExpectedOnlyWhileAProgramServesTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box, start := tundishtest.Open(t, tundish.Options{}), time.Now()
		var questions atomic.Int32
		stop := inBackground(func(ctx context.Context) error {
			return box.PublishEvery(ctx, "reports", "weekly", func(t time.Time) time.Time {
				questions.Add(1)
				return t.Add(week)
			})
		})
		time.Sleep(24*time.Hour + time.Second)
		equal(t, "while it runs", listedSince(box, "", start), "reports/weekly at 168h0m0s")
		equal(t, "the calls of the schedule", questions.Load(), 1)

		stop()
		time.Sleep(time.Hour)
		equal(t, "during a deploy", listedSince(box, "", start), "reports/weekly at 168h0m0s")
		time.Sleep(time.Hour)
		equal(t, "two hours after the call", listedSince(box, "", start), "reports/weekly at 168h0m0s (not expected)")
		publishFor(box, time.Second, "weekly", every(week))
		equal(t, "after a restart", listedSince(box, "", start), "reports/weekly at 168h0m0s")

		time.Sleep(5 * week)
		equal(t, "five weeks later", listedSince(box, "", start), "")
		publishFor(box, time.Second, "weekly", every(week))
		equal(t, "the late run", runsSince(box, start), "168h0m0s")
	})
}

// Rules: LIB-12.10, LIB-12.11
func TestPeriodicJobsAreListedByTheirNextRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box, start := tundishtest.Open(t, tundish.Options{}), time.Now()
		at := func(d time.Duration) func(time.Time) time.Time {
			return func(t time.Time) time.Time {
				if t.Before(start.Add(d)) {
					return start.Add(d)
				}
				return time.Time{}
			}
		}
		publishFor(box, time.Second, "a", at(2*time.Hour))
		publishFor(box, time.Second, "b", at(time.Hour))
		publishFor(box, time.Second, "missed", at(time.Minute))
		publishFor(box, time.Hour, "ended", at(10*time.Minute))

		equal(t, "the queue", listedSince(box, "reports", start), "reports/missed at 1m0s (not expected), reports/b at 1h0m0s, reports/a at 2h0m0s")
		equal(t, "another queue", listedSince(box, "bills", start), "")
	})
}

// Rules: LIB-12.9
func TestConfirmationIsRepeatedAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, start := t.TempDir(), time.Now()
		s := openShop(t, folder)
		defer inBackground(func(ctx context.Context) error { return s.PublishEvery(ctx, "reports", "k", every(week)) })()
		time.Sleep(59 * time.Minute)
		must(s.db.Exec("ATTACH ? AS inbox; BEGIN IMMEDIATE", filepath.Join(folder, "inbox.db")))
		time.Sleep(90 * time.Second)
		must(s.db.Exec("ROLLBACK"))

		time.Sleep(2 * time.Minute)
		seen := time.Unix(must(app.InternalOf(s.Inbox.Inbox).ListPeriodic(t.Context(), ""))[0].SeenAt, 0)
		if seen.Sub(start) < time.Hour {
			t.Errorf("it was last confirmed after %s", seen.Sub(start))
		}
	})
}

// Rules: LIB-12.9, LIB-12.10
func TestPeriodicJobOfAReleaseIsListedAfterItsNextCall(t *testing.T) {
	folder := releasedService(t)
	synctest.Test(t, func(t *testing.T) {
		due := time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC)
		time.Sleep(time.Until(due.Add(-week)))
		s := openShop(t, folder)
		equal(t, "before the call", listedSince(s.Inbox, "", due), "")

		publishFor(s.Inbox, time.Minute, "yearly", every(52*week))

		equal(t, "after the call", listedSince(s.Inbox, "", due), "reports/yearly at 0s")
	})
}
