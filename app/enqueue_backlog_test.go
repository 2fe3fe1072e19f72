package app_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: LIB-18.4
func TestEveryEnqueuedMessageBecomesAnItemWithinASecond(t *testing.T) {
	for gap := time.Duration(0); gap < 2*time.Second; gap += 90 * time.Millisecond {
		withEnqueuer(t, app.Options{}, func(e *enqueuer) {
			e.enqueue(1, 1)
			e.wait(gap)
			e.enqueue(2, 2)
			e.wait(time.Second)
			e.hasItems("1", "2")
		})
	}
}

// Rules: LIB-18.4
func TestMessageBecomesAnItemWithinASecondAfterTheWorkersHaveStopped(t *testing.T) {
	for stop := time.Second; stop < 2*time.Second; stop += 70 * time.Millisecond {
		withEnqueuer(t, app.Options{}, func(e *enqueuer) {
			other := e.otherProcess()
			for end := time.Now().Add(stop); time.Now().Before(end); {
				e.releaseBatch(other)
				e.enqueue(1, 1)
				e.wait(10 * time.Millisecond)
			}
			e.wait(990 * time.Millisecond)
			e.awaitsIDs(0)
		})
	}
}

// Otherwise each of the processes that wait for the lock would hold it for a batch of its own.
// Rules: LIB-18.4
func TestNumberingReleasesNothingIfOthersHaveNumberedItsMessagesMeanwhile(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		other := e.otherProcess()
		e.store.beforeUpdate = sync.OnceFunc(func() {
			e.releaseBatch(other)
			e.enqueue(2, 2)
		})
		e.enqueue(1, 1)
		for e.store.updates.Load() == 0 {
			e.wait(time.Millisecond)
		}
		e.hasItems("1", "0")
	})
}

func (e *enqueuer) otherProcess() *app.Inbox {
	other, err := app.New(app.Options{Store: e.store.Store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		e.t.Fatal(err)
	}
	return other
}

// releaseBatch makes another process number one batch.
func (e *enqueuer) releaseBatch(other *app.Inbox) {
	if _, err := other.Publish(context.WithoutCancel(e.t.Context()), app.Message{Queue: "q", Payload: []byte("0")}); err != nil {
		e.t.Error(err)
	}
}

// enqueueFor enqueues without a break, and returns the number of messages and the time of the slowest call.
func (e *enqueuer) enqueueFor(length time.Duration) (count int, slowest time.Duration) {
	for end := time.Now().Add(length); time.Now().Before(end); count++ {
		begun := time.Now()
		e.enqueue(count, count)
		slowest = max(slowest, time.Since(begun))
	}
	return count, slowest
}

// The caller could enqueue twice as many messages as can be numbered, so without back pressure 10,000 would wait in the
// end.
// Rules: LIB-18.7
func TestEnqueueSlowsDownToThePaceOfTheNumbering(t *testing.T) {
	short.Skip(t)
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.commitTime, e.store.updateTime = 2*time.Millisecond, 2*time.Second
		total := 0
		for range 8 {
			count, _ := e.enqueueFor(5 * time.Second)
			total += count
			if n := e.waiting(); n > 3000 {
				e.t.Fatalf("%d messages wait", n)
			}
		}
		if total < 8000 {
			e.t.Errorf("only %d messages were enqueued, while 10,000 could be numbered", total)
		}
	})
}

// Rules: LIB-18.1, LIB-18.7
func TestEnqueueIsNotSlowedDownInVain(t *testing.T) {
	for name, prepare := range map[string]func(*enqueuer){
		"the numbering keeps up":        func(*enqueuer) {},
		"the server is far away":        func(e *enqueuer) { e.store.updateTime = 400 * time.Millisecond },
		"the lock is stuck for a while": func(e *enqueuer) { e.store.updateTime = 4 * time.Second },
		"the numbering fails":           func(e *enqueuer) { e.store.isDown.Store(true) },
	} {
		t.Run(name, func(t *testing.T) {
			withEnqueuer(t, app.Options{}, func(e *enqueuer) {
				e.enqueue(0, 0)
				e.store.commitTime = 10 * time.Millisecond
				prepare(e)
				if _, slowest := e.enqueueFor(10 * time.Second); slowest != e.store.commitTime {
					e.t.Errorf("a call has taken %v", slowest)
				}
			})
		})
	}
}

// Rules: LIB-18.7
func TestBackPressureSparesOccasionalCallsAndShortDeadlines(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.updateTime = 4 * time.Second
		e.enqueue(1, 3*inbox.MaxRelease)
		e.store.commitTime = 10 * time.Millisecond
		if _, slowest := e.enqueueFor(6 * time.Second); slowest < 4*e.store.commitTime || slowest > e.store.commitTime+inbox.MaxEnqueuePause {
			e.t.Errorf("the slowest call has taken %v", slowest)
		}

		ctx, cancel := context.WithTimeout(e.t.Context(), 2*e.store.commitTime)
		defer cancel()
		if err := e.Enqueue(ctx, app.Message{Queue: "q", Payload: []byte("1")}); err != nil || ctx.Err() != nil {
			e.t.Errorf("the call has returned %v, and its context %v", err, ctx.Err())
		}

		e.wait(inbox.MaxEnqueuePause)
		if _, took := e.enqueueFor(time.Nanosecond); took != e.store.commitTime {
			e.t.Errorf("a call after a break has taken %v", took)
		}
	})
}

// startLagging leaves a backlog, and returns when its numbering has begun to slow Enqueue down.
func (e *enqueuer) startLagging() {
	e.t.Helper()
	e.store.updateTime = 4 * time.Second
	e.enqueue(1, 3*inbox.MaxRelease)
	e.store.commitTime = 10 * time.Millisecond
	e.wait(5 * time.Second)
	if !e.isSlowedDown() {
		e.t.Fatal("the backlog causes no back pressure")
	}
}

func (e *enqueuer) isSlowedDown() bool {
	_, slowest := e.enqueueFor(3 * e.store.commitTime)
	return slowest > e.store.commitTime
}

// Rules: LIB-18.7
func TestBackPressureEndsWithItsCause(t *testing.T) {
	for name, end := range map[string]func(*enqueuer){
		"the backlog is gone": func(e *enqueuer) { e.wait(time.Minute) },
		"the numbering fails": func(e *enqueuer) {
			e.store.isDown.Store(true)
			e.wait(e.store.updateTime)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withEnqueuer(t, app.Options{}, func(e *enqueuer) {
				e.startLagging()
				end(e)
				if e.isSlowedDown() {
					e.t.Error("Enqueue still pauses")
				}
			})
		})
	}
}

// Rules: LIB-18.7
func TestAQuietQueueDoesNotHideTheLagOfAnother(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.startLagging()
		e.enqueueTo("quiet")
		go func() { _, _ = e.Publish(e.t.Context(), app.Message{Queue: "quiet", Payload: []byte("0")}) }()
		e.wait(e.store.updateTime + time.Millisecond) // the publish has numbered the quiet queue
		if !e.isSlowedDown() {
			e.t.Error("Enqueue no longer pauses")
		}
		e.wait(time.Minute)
	})
}
