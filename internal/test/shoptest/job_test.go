package shoptest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/tundishtest"
)

// Rules: LIB-10.1, LIB-11.1
func TestJobHasAStateInEachSubscription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		publishAll(s.Inbox, "orders", `"pass"`, `"fail"`, "7", `"other"`, `"hang"`, `"next"`)
		defer s.consume("audit", func(context.Context, tundish.Delivery) error { return nil })()
		shipping := tundish.Consumer{Subscription: "shipping", Queue: "orders", Filter: `.payload != "other"`}
		defer inBackground(func(ctx context.Context) error {
			return s.Consume(ctx, shipping, tundish.Typed(func(ctx context.Context, _ tundish.Delivery, action string) error {
				switch action {
				case "fail":
					return errors.New("refused")
				case "hang":
					<-ctx.Done()
				}
				return nil
			}))
		})()
		time.Sleep(time.Second)

		for i, want := range []tundish.JobState{tundish.JobDone, tundish.JobRetrying, tundish.JobDead, tundish.JobSkipped, tundish.JobRunning, tundish.JobWaiting} {
			job := must(s.Job(t.Context(), int64(i+1)))
			equal(t, string(job.Payload), job.States, map[string]tundish.JobState{"audit": tundish.JobDone, "shipping": want})
		}
		if reason := must(s.Job(t.Context(), 3)).Failures[0].Error; !strings.Contains(reason, "does not fit string: json: cannot unmarshal number") {
			t.Errorf("the dead letter says %q", reason)
		}
	})
}

// Rules: LIB-11.2
func TestJobByKeyFindsTheNewestMessage(t *testing.T) {
	ctx, box := t.Context(), tundishtest.Open(t, tundish.Options{})
	_, err := box.JobByKey(ctx, "orders", "k")
	equal(t, "an unknown key", domain.CodeOf(err), domain.NotFound)
	later := tundish.After(time.Hour)
	for i, m := range []tundish.Message{{}, {}, {Release: later}} {
		m.Queue, m.Key, m.Payload = "orders", new("k"), fmt.Append(nil, i)
		published := must(box.Publish(ctx, m))
		must(box.Publish(ctx, tundish.Message{Queue: "orders", Key: new("other"), Payload: []byte("-1"), Release: later}))
		job := must(box.JobByKey(ctx, "orders", "k"))
		equal(t, "the id", job.ID, published.ID)
		equal(t, "the payload", job.Payload, m.Payload)
	}
}

// Rules: LIB-11.2
func TestJobOfATransactionIsFoundAtEachStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		find := func() tundish.Job { return must(s.JobByKey(t.Context(), "orders", "k")) }
		handle := func(context.Context, tundish.Delivery) error { return nil }
		stop := inBackground(func(ctx context.Context) error { // this takes the name, so orders get a separate subscription
			return s.Consume(ctx, tundish.Consumer{Subscription: "s", Queue: "notices"}, handle)
		})
		time.Sleep(time.Second)
		stop()

		s.commit(tundish.Message{Queue: "orders", Key: new("k"), Payload: []byte("[ 7 ]")})
		equal(t, "before the first worker", find().State("s"), tundish.JobWaiting)
		equal(t, "as JSON", string(must(json.Marshal(find()))), `{"id":0,"queue":"orders","key":"k","payload":[7],"created_at":0}`)
		equal(t, "rows after the lookups", s.rows(), 1)

		must(s.db.Exec(refuseDeletes))
		defer s.consume("s", handle)()
		time.Sleep(time.Second)
		equal(t, "handled, while its row is still there", find().State("s"), tundish.JobDone)
	})
}

func fits[T any](payload string) bool {
	handle := tundish.Typed(func(context.Context, tundish.Delivery, T) error { return nil })
	return handle(context.Background(), tundish.Delivery{Payload: []byte(payload)}) == nil
}

// Rules: LIB-10.1
func TestTypedAllowsNewFieldsButNoNullForAStruct(t *testing.T) {
	type parcel struct{ ID int }
	equal(t, "an unknown field", fits[parcel](`{"ID":1,"new":2}`), true)
	equal(t, "a field of another type", fits[parcel](`{"ID":"1"}`), false)
	equal(t, "null for a struct", fits[parcel]("null"), false)
	equal(t, "null for a pointer", fits[*parcel]("null"), false)
	equal(t, "null for a slice", fits[[]int]("null"), true)
	equal(t, "null for a map", fits[map[string]int]("null"), true)
	equal(t, "null for an interface", fits[any]("null"), true)
}
