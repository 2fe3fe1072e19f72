package app_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

func keepThree(string) inbox.Retention { return inbox.Retention{MaxItems: 3} }

// Rules: RET-8.1
func TestConcurrentFirstCallsRecordTheLimitsOnceAndBeforeTheirMessages(t *testing.T) {
	withEnqueuer(t, app.Options{Retention: keepThree}, func(e *enqueuer) {
		e.store.updateTime = 100 * time.Millisecond
		var callers sync.WaitGroup
		for n := range 200 {
			callers.Go(func() { e.enqueue(n, n) })
		}
		e.wait(e.store.updateTime / 2)
		e.awaitsIDs(0)

		callers.Wait()
		if views, updates := e.store.views.Load(), e.store.updates.Load(); views != 1 || updates != 1 {
			e.t.Errorf("the calls have read the store %d times, and taken the lock %d times", views, updates)
		}
	})
}

// Rules: RET-8.1
func TestAnotherCallerRecordsTheLimitsIfTheFirstGivesUp(t *testing.T) {
	withEnqueuer(t, app.Options{Retention: keepThree}, func(e *enqueuer) {
		e.store.updateTime = 100 * time.Millisecond
		impatient, cancel := context.WithTimeout(e.t.Context(), e.store.updateTime/2)
		defer cancel()
		go func() { _ = e.Enqueue(impatient, app.Message{Queue: "q", Payload: []byte("0")}) }()
		e.wait(time.Millisecond)
		e.enqueue(1, 5)
		if updates := e.store.updates.Load(); updates != 2 {
			e.t.Errorf("the calls have taken the lock %d times", updates)
		}
	})
}
