package app_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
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

// Rules: LIB-18.7
func TestBacklogIsNumberedInLargeBatches(t *testing.T) {
	for messages, wantUpdates := range map[int]int64{inbox.MaxRelease + 1: 1, inbox.MaxBacklogRelease + 1: 2} {
		withEnqueuer(t, app.Options{}, func(e *enqueuer) {
			want := e.enqueue(1, messages)
			e.wait(time.Second)
			e.hasItems(want...)
			if n := e.store.updates.Load(); n != wantUpdates {
				e.t.Errorf("%d messages have taken %d updates", messages, n)
			}
		})
	}
}

// Otherwise all processes that have found the chore free would hold the lock for a batch each, one after the other.
// Rules: LIB-18.7
func TestNumberingReleasesNothingIfAnotherProcessGetsTheLockFirst(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		other := e.otherProcess()
		e.store.beforeUpdate = func() {
			e.store.isChoreTaken.Store(true)
			e.releaseBatch(other)
		}
		e.enqueue(1, 2*inbox.MaxRelease)
		e.wait(time.Minute)
		e.awaitsIDs(inbox.MaxRelease)
		e.store.beforeUpdate = nil
	})
}

func (e *enqueuer) otherProcess() *app.Inbox {
	other, err := app.New(app.Options{Store: e.store.Store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		e.t.Fatal(err)
	}
	return other
}

// releaseBatch makes another process number one ordinary batch.
func (e *enqueuer) releaseBatch(other *app.Inbox) {
	if _, err := other.Publish(context.WithoutCancel(e.t.Context()), app.Message{Queue: "q", Payload: []byte("0")}); err != nil {
		e.t.Error(err)
	}
}

// Rules: LIB-18.7
func TestNumberingLeavesABacklogToAnotherProcessUntilThatStops(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.isChoreTaken.Store(true)
		e.enqueue(1, 3)
		e.wait(time.Minute)
		if n := e.store.updates.Load(); n != 0 {
			e.t.Errorf("the inbox has taken the lock %d times", n)
		}

		e.store.isChoreTaken.Store(false)
		e.wait(time.Second)
		e.awaitsIDs(0)
	})
}

// Rules: LIB-18.3, LIB-18.4
func TestPublishAndCloseDoNotLeaveTheirMessagesToAnotherProcess(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.isChoreTaken.Store(true)
		want := e.enqueue(1, 2*inbox.MaxRelease)
		if _, err := e.Publish(e.t.Context(), app.Message{Queue: "q", Payload: []byte("0")}); err != nil {
			e.t.Fatal(err)
		}
		e.hasItems(append(want, "0")...)

		e.enqueue(1, 1)
		e.FinishEnqueues()
		e.awaitsIDs(0)
	})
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

// numberSlowly starts another process that does the chore, and numbers one ordinary batch in each interval.
func (e *enqueuer) numberSlowly(interval time.Duration) {
	other := e.otherProcess()
	e.store.isChoreTaken.Store(true)
	go func() {
		for {
			select {
			case <-e.t.Context().Done():
				return
			case <-time.After(interval):
				e.releaseBatch(other)
			}
		}
	}()
}

// Rules: LIB-18.8
func TestEnqueueSlowsDownToThePaceOfAnotherProcess(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.commitTime = 500 * time.Microsecond // 2,000 messages per second
		e.numberSlowly(500 * time.Millisecond)      // 1,000 per second
		e.enqueueFor(10 * time.Second)
		if n := e.waiting(); n > 3500 {
			e.t.Errorf("%d messages wait; without any back pressure, it would be 10,000", n)
		}
		if count, _ := e.enqueueFor(5 * time.Second); count < 4000 {
			e.t.Errorf("only %d messages were enqueued while 5,000 could be numbered", count)
		}
	})
}

// Rules: LIB-18.8
func TestEnqueueSlowsDownToThePaceOfItsOwnNumbering(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.commitTime = 250 * time.Microsecond // 4,000 messages per second
		e.store.updateTime = time.Second            // at most 2,000 per second
		e.enqueueFor(3 * time.Second)
		if count, _ := e.enqueueFor(2 * time.Second); count > 4000 {
			e.t.Errorf("%d messages were enqueued, which is more than can be numbered", count)
		}
		e.store.isDown.Store(true) // so that the test does not wait for the rest
	})
}

// Rules: LIB-18.1, LIB-18.8
func TestEnqueueIsNotSlowedDownInVain(t *testing.T) {
	for name, prepare := range map[string]func(*enqueuer){
		"the numbering keeps up": func(*enqueuer) {},
		"the server is far away": func(e *enqueuer) { e.store.updateTime = 400 * time.Millisecond },
		"the numbering fails":    func(e *enqueuer) { e.store.isDown.Store(true) },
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

// Rules: LIB-18.8
func TestEnqueueAtMostHalvesItsRateWhileAnotherProcessIsStuck(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.commitTime = 10 * time.Millisecond
		e.store.isChoreTaken.Store(true)
		if _, slowest := e.enqueueFor(10 * time.Second); slowest != 2*e.store.commitTime {
			e.t.Errorf("the slowest call has taken %v", slowest)
		}
	})
}

// Rules: LIB-18.8
func TestBackPressureSparesOccasionalCallsAndShortDeadlines(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.enqueue(1, 6*inbox.MaxRelease)
		e.store.commitTime = 10 * time.Millisecond
		e.numberSlowly(500 * time.Millisecond)
		if _, slowest := e.enqueueFor(2400 * time.Millisecond); slowest < 4*e.store.commitTime || slowest > e.store.commitTime+inbox.MaxEnqueuePause {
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
