package app_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// leaveBacklog stores due messages as another process does that is killed at once.
func (e *enqueuer) leaveBacklog(queue string, count int) {
	e.t.Helper()
	var request storage.EnqueueRequest
	for range count {
		request.Messages = append(request.Messages, inbox.Scheduled{Queue: queue, At: time.Now().Unix(), Payload: []byte("0")})
	}
	if _, err := e.store.enqueue(e.t.Context(), request); err != nil {
		e.t.Fatal(err)
	}
}

// Rules: LIB-18.4
func TestOneReadShowsThatOthersHaveNumberedAllQueues(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		other := e.otherProcess()
		for n := range 100 {
			queue := "q" + strconv.Itoa(n)
			e.enqueueTo(queue)
			if _, err := other.Publish(e.t.Context(), app.Message{Queue: queue, Payload: []byte("0")}); err != nil {
				e.t.Fatal(err)
			}
		}
		e.wait(time.Minute)
		if views, updates := e.store.views.Load(), e.store.updates.Load(); views != 1 || updates != 0 {
			e.t.Errorf("the inbox has read the store %d times, and taken the lock %d times", views, updates)
		}
	})
}

// Rules: LIB-18.4
func TestMessagesBehindAnotherQueuesBacklogAreStillNumbered(t *testing.T) {
	for _, backlog := range []int{998, 999, 1000, 1500} {
		withEnqueuer(t, app.Options{}, func(e *enqueuer) {
			e.leaveBacklog("abandoned", backlog)
			e.enqueueTo("other")
			e.enqueue(1, 2)
			e.wait(time.Second)
			e.hasItems("1", "2")
		})
	}
}

// Rules: LIB-18.3, LIB-18.4
func TestPublishDoesNotWaitForTheBacklogOfAnotherQueue(t *testing.T) {
	withEnqueuer(t, app.Options{}, func(e *enqueuer) {
		e.store.updateTime = time.Second
		e.leaveBacklog("busy", 10*inbox.MaxRelease)
		e.enqueueTo("busy")
		e.enqueue(1, 1)
		e.wait(1900 * time.Millisecond)

		begun := time.Now()
		if _, err := e.Publish(e.t.Context(), app.Message{Queue: "q", Payload: []byte("2")}); err != nil || time.Since(begun) > 2*e.store.updateTime {
			e.t.Errorf("the publish has returned %v after %v", err, time.Since(begun))
		}
		e.hasItems("1", "2")
		e.wait(time.Minute)
	})
}
