package librarytest

import (
	"context"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/internal/test/short"
)

const week = 7 * 24 * time.Hour

func onTheHour(t time.Time) time.Time  { return t.Truncate(time.Hour).Add(time.Hour) }
func afterAWeek(t time.Time) time.Time { return t.Add(week) }

// A replica lives for up to two days, or crashes within a minute. It works only at its start, since a
// worker polls five times a second.
// Rules: LIB-12.1
func TestRestartingReplicasRunEachPeriodicJobOnceForAQuarter(t *testing.T) {
	short.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		type run struct {
			Key string
			Due time.Duration
		}
		var mu sync.Mutex
		got, start, path := map[run]int{}, time.Now(), filepath.Join(t.TempDir(), "inbox.db")
		handle := tundish.Typed(func(_ context.Context, d tundish.Delivery, payload struct{ Due time.Time }) error {
			if delay := d.CreatedAt.Sub(payload.Due); delay < 0 || delay > time.Minute {
				t.Errorf("the run of %s was published at %s", payload.Due, d.CreatedAt)
			}
			mu.Lock()
			defer mu.Unlock()
			got[run{d.Key, payload.Due.Sub(start)}]++
			return nil
		})
		live := func(life time.Duration) {
			box := must(tundish.Open(t.Context(), tundish.Options{Database: path, NoConfig: true}))
			defer box.Close()
			var calls sync.WaitGroup
			alive, end := context.WithTimeout(t.Context(), life)
			defer end()
			calls.Go(func() { check(box.PublishEvery(alive, "reports", "hourly", onTheHour)) })
			calls.Go(func() { check(box.PublishEvery(alive, "reports", "weekly", afterAWeek)) })
			working, stop := context.WithTimeout(alive, time.Second)
			defer stop()
			check(box.Consume(working, tundish.Consumer{Subscription: "s", Queue: "reports", Workers: 16}, handle))
			calls.Wait()
		}

		live(time.Second)
		end := start.Add(13*week + 30*time.Minute)
		var replicas sync.WaitGroup
		for seed := range uint64(3) {
			replicas.Go(func() {
				for random := rand.New(rand.NewPCG(seed, 1)); time.Now().Before(end); {
					longest := []time.Duration{time.Minute, 48 * time.Hour}[random.IntN(2)]
					live(min(time.Duration(random.Int64N(int64(longest))), time.Until(end)))
					time.Sleep(time.Duration(random.Int64N(int64(time.Minute))))
				}
			})
		}
		replicas.Wait()
		live(time.Second)

		want := map[run]int{}
		for due := time.Hour; due <= 13*week; due += time.Hour {
			if want[run{"hourly", due}] = 1; due%week == 0 {
				want[run{"weekly", due}] = 1
			}
		}
		equal(t, "the runs", got, want)
	})
}

// Rules: LIB-12.1
func TestReplicasPublishEachRunOnceOnEitherStore(t *testing.T) {
	short.Skip(t)
	onBoth(t, func(t *testing.T, database string) {
		ctx, stop := context.WithCancel(t.Context())
		var replicas sync.WaitGroup
		defer replicas.Wait()
		defer stop()
		for range 3 {
			box := open(t, database)
			replicas.Go(func() {
				check(box.PublishEvery(ctx, "q", "tick", func(t time.Time) time.Time { return t.Add(time.Second) }))
			})
		}
		var runs []string
		check(open(t, database).Consume(ctx, tundish.Consumer{Subscription: "s", Queue: "q"}, func(_ context.Context, d tundish.Delivery) error {
			if runs = append(runs, string(d.Payload)); len(runs) == 3 {
				stop()
			}
			return nil
		}))
		if runs[0] >= runs[1] || runs[1] >= runs[2] {
			t.Errorf("the runs are %v", runs)
		}
	})
}

// Rules: LIB-12.8
func TestReplicaThatHasLostARunGivesTheOtherAHeadStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "inbox.db")
		run := func(life time.Duration, next func(time.Time) time.Time) {
			box := must(tundish.Open(t.Context(), tundish.Options{Database: path, NoConfig: true}))
			defer box.Close()
			alive, end := context.WithTimeout(t.Context(), life)
			defer end()
			check(box.PublishEvery(alive, "reports", "hourly", next))
		}
		var replicas sync.WaitGroup
		defer replicas.Wait()
		replicas.Go(func() {
			time.Sleep(time.Hour + time.Millisecond)
			run(time.Minute, onTheHour)
		})

		start, delays := time.Now(), map[int]time.Duration{} // by the hour
		run(3*time.Hour+time.Minute, func(after time.Time) time.Time {
			hour, delay := int(time.Since(start).Hours()), time.Since(start)%time.Hour
			if delays[hour] = delay; hour == 1 {
				time.Sleep(time.Second) // the other replica comes first, and then ends
			}
			return onTheHour(after)
		})
		if delays[2] < 250*time.Millisecond || delays[2] > 500*time.Millisecond || delays[3] != 0 || len(delays) != 4 {
			t.Errorf("the delays are %v", delays)
		}
	})
}
