package app_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// idleConsumer is a consumer with one worker, in a bubble of package synctest. Its store is polled.
type idleConsumer struct {
	t       *testing.T
	store   storage.Store
	waiters chan *storage.Waiter // one for each call of Await
	starts  chan time.Time       // a handler runs until its start is received
}

func startIdleConsumer(t *testing.T, canAwait bool) idleConsumer {
	return startIdleConsumerWith(t, canAwait, storage.Shortcuts{})
}

func startIdleConsumerWith(t *testing.T, canAwait bool, shortcuts storage.Shortcuts) idleConsumer {
	c := idleConsumer{t: t, waiters: make(chan *storage.Waiter, 100), starts: make(chan time.Time)}
	store := &reportingStore{Store: memory.New().Open(), can: storage.Capabilities{Shortcuts: shortcuts}}
	if canAwait {
		store.can.Await = func(_ context.Context, w *storage.Waiter) { c.waiters <- w }
	}
	c.store = store
	in, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
	if err != nil {
		t.Fatal(err)
	}
	var consumer sync.WaitGroup
	t.Cleanup(consumer.Wait)
	consumer.Go(func() {
		_ = in.Consume(t.Context(), app.Consumer{Subscription: "s", Queue: "q", Workers: 1}, func(context.Context, app.Delivery) error {
			c.starts <- time.Now()
			return nil
		})
	})
	return c
}

// insertAfter adds an item as another process would, and returns the time at which it did.
func (c idleConsumer) insertAfter(pause time.Duration) time.Time {
	<-time.After(pause)
	synctest.Wait()
	err := c.store.Update(c.t.Context(), func(w storage.Writer) error {
		_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1")})
		return err
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return time.Now()
}

// Rules: PG-11.2
func TestJobsStartAsSoonAsBeforeIfAllWakeupsAreLost(t *testing.T) {
	delays := func(canAwait bool) (delays [20]time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			c := startIdleConsumer(t, canAwait)
			for n := range delays {
				inserted := c.insertAfter(time.Duration(7+n*n*37) * time.Millisecond)
				delays[n] = (<-c.starts).Sub(inserted)
			}
			if asked := len(c.waiters) > 0; asked != canAwait {
				t.Errorf("the consumer asked for %d wake-ups", len(c.waiters))
			}
		})
		return delays
	}
	if lost, polled := delays(true), delays(false); lost != polled {
		t.Errorf("with lost wake-ups, the jobs waited %v, and with polling alone %v", lost, polled)
	}
}

// Rules: PG-11.2, LIB-4.3
func TestWakeupStartsAJobBeforeTheNextPoll(t *testing.T) {
	for _, why := range []storage.Wakeup{storage.Added, storage.Due, storage.Registered} {
		synctest.Test(t, func(t *testing.T) {
			c := startIdleConsumer(t, true)
			inserted := c.insertAfter(50 * time.Millisecond)
			(<-c.waiters).Wake(why)
			if delay := (<-c.starts).Sub(inserted); delay != 0 {
				t.Errorf("after the wake-up %c, the job waited %v", why, delay)
			}
		})
	}

	synctest.Test(t, func(t *testing.T) {
		c := startIdleConsumer(t, true)
		(<-c.waiters).Wake(storage.Expected)
		committed := c.insertAfter(50 * time.Millisecond)
		if delay := (<-c.starts).Sub(committed); delay > 10*time.Millisecond {
			t.Errorf("an expected job waited %v", delay)
		}
	})
}

// Rules: PG-11.5
func TestConsumerPollsBeforeItsTurnOnlyAfterAShortWait(t *testing.T) {
	for wait, want := range map[time.Duration]string{10 * time.Millisecond: "poll", 50 * time.Millisecond: "turn"} {
		synctest.Test(t, func(t *testing.T) {
			calls := make(chan string, 100)
			c := startIdleConsumerWith(t, true, storage.Shortcuts{
				Poll: func(context.Context, inbox.BoundSubscription, int64) (storage.Prospect, bool, error) {
					calls <- "poll"
					return storage.Prospect{}, true, nil
				},
				TakeTurn: func(context.Context, storage.OptimisticTurn) (storage.TurnOutcome, error) {
					calls <- "turn"
					return storage.TurnOutcome{Stored: true}, nil
				},
			})
			waiter := <-c.waiters
			<-time.After(wait)
			for synctest.Wait(); len(calls) > 0; {
				<-calls
			}

			waiter.Wake(storage.Added)
			if synctest.Wait(); len(calls) != 1 {
				t.Fatalf("a wake-up after %v caused %d calls, want one", wait, len(calls))
			}
			if got := <-calls; got != want {
				t.Errorf("a wake-up after %v caused a %s, want a %s", wait, got, want)
			}
		})
	}
}

// Rules: PG-11.2, PG-11.5
func TestOnlyAnIdleConsumerAsksForAWakeup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startIdleConsumer(t, true)
		if synctest.Wait(); len(c.waiters) > 0 {
			t.Error("the consumer asked before it had been idle")
		}
		waiter := <-c.waiters
		c.insertAfter(time.Second)
		waiter.Wake(storage.Added)
		if <-time.After(time.Second); len(c.waiters) > 0 || !waiter.IsFull.Load() {
			t.Errorf("with its only worker busy, the consumer asked %d times, and IsFull is %t", len(c.waiters), waiter.IsFull.Load())
		}
		<-c.starts
		if <-time.After(time.Second); len(c.waiters) != 1 || waiter.IsFull.Load() {
			t.Errorf("after its job, the consumer asked %d times, and IsFull is %t", len(c.waiters), waiter.IsFull.Load())
		}
	})
}
