package postgres_test

import (
	"math"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: LIB-18.4
func TestManyQuietQueuesGetTheirIDsInFewCommits(t *testing.T) {
	t.Parallel()
	const queues = 200
	p := direct(t).(place)
	store := openPatiently(t, p.address)
	defer store.Close()
	in := must(app.NewInternal(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()}))
	must(in.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("0")})) // the first write checks the schema

	var callers sync.WaitGroup
	for n := range queues {
		callers.Go(func() {
			for _, text := range []string{"1", "2"} {
				if err := in.Enqueue(t.Context(), app.Message{Queue: "q" + strconv.Itoa(n), Payload: []byte(text)}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	callers.Wait()
	eventually(t, "the messages are items", func() bool { return p.server.Query(t, "SELECT count(*) FROM "+p.schema+".scheduled") == "0" })
	in.FinishEnqueues()

	inOrder := "SELECT count(*) FROM (SELECT FROM " + p.schema + ".item WHERE queue <> 'q' GROUP BY queue " +
		"HAVING string_agg(convert_from(payload, 'UTF8'), '' ORDER BY id) = '12') AS queues"
	if got := p.server.Query(t, inOrder); got != strconv.Itoa(queues) {
		t.Errorf("only %s queues have their items in order", got)
	}
	commits := must(strconv.Atoi(p.server.Query(t, "SELECT count(DISTINCT xmin::text) FROM "+p.schema+".item")))
	if commits > queues/2 {
		t.Errorf("the items come from %d commits", commits)
	}
}

// A shared transaction releases only one batch of each queue.
// Rules: LIB-18.3
func TestPublishFollowsAnEnqueuedMessageThatASharedTransactionLeftWaiting(t *testing.T) {
	t.Parallel()
	const backlog = 3 * inbox.MaxRelease
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	leaveWaiting(t, c, "0", backlog)
	if err := c.Enqueue(t.Context(), app.Message{Queue: "other", Payload: []byte("0")}); err != nil {
		t.Fatal(err)
	}
	c.enqueue(t, "3")
	app.InternalOf(c.Inbox).FinishEnqueues()

	c.publish(t)
	p.hasPayloads(t, "item", "1 2"+strings.Repeat(" 0", backlog)+" 3 1")
}

// Another process may have numbered the request's last queue just before.
// Rules: LIB-18.4
func TestReleaseOfSeveralQueuesUsesUpItsIDsEvenIfTheLastHasNoMessage(t *testing.T) {
	t.Parallel()
	p := direct(t).(place)
	c := newEnqueuer(t, p.address)
	leaveWaiting(t, c, "3", 1)

	request := storage.OptimisticPublish{Now: time.Now().Unix()}
	for _, queue := range []string{"q", "z"} {
		release := storage.QueuePublish{Queue: queue, ReleaseBytes: 1000}
		release.Room = math.MaxInt32
		request.Queues = append(request.Queues, release)
	}
	if done := must(c.store.Capabilities().Publish(t.Context(), request)); !done.Stored || done.Queues[0].Released != 1 {
		t.Fatalf("got %+v", done)
	}
	if id := c.publish(t); id != 4 {
		t.Errorf("the next item has the id %d", id)
	}
}
