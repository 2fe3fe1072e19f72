package app_test

import (
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// prepareFinishedJobs has reported item 1 as dead. Items 2 and 3 were done after that, a minute ago, and the
// subscription audit has seen them.
func prepareFinishedJobs(h *house) {
	h.subscribe("s", "w", rules("share=one consume=on_ack lease=3 attempts=1"))
	h.subscribe("audit", "x", rules("consume=on_ack"))
	h.fill("q", 1)
	h.pull("s", "w")
	h.nack(1)
	h.must(errorOf(h.ReportIfFinished(h.Context(), "s")))

	h.fill("q", 2)
	h.pull("s", "w")
	h.pull("audit", "x")
	h.ack(2, "w")
	h.ack(2, "x")
	h.ack(3, "w")
	pass(60)
}

func finishedCases() []useCase {
	return []useCase{
		succeeds("ReportIfFinished", func(c caller) error { return errorOf(c.ReportIfFinished(c.ctx, "s")) }),
		succeeds("Consume and delete", func(c caller) error { return c.consume(app.Consumer{Subscription: "s", DeleteAfter: time.Second}) }),
	}
}

const skipsFixedBuilds = `"fixed builds" as $withdraw | true`

// prepareFullQueue has a queue beyond its limit, in which item 1 is dead, and item 2 has expired. Another owner
// has limits of its own. A message is due.
func prepareFullQueue(h *house) {
	h.subscribe("s", "w", rules("share=one consume=on_ack attempts=1 limit=1 filter=.payload>0"))
	h.subscribe("news", "w", rules("select=latest_per_key"))
	h.put(keyed("a"))
	h.put(app.Message{Queue: "q", Payload: []byte("1"), Expires: inbox.When{In: 1}, DedupeSelector: "."})
	h.fill("q", 3)
	h.pull("s", "w")
	h.nack(1)
	h.put(delayed("due", 100))
	h.putState(inbox.LimitsPrefix+"q", domain.JSON(inbox.HeldLimits{{Owner: "other", MaxItems: 4, MaxAge: 60}}))

	pass(100)
	h.limits["q"] = inbox.Retention{MaxItems: 2, MaxAge: 1000}
	h.limits["mail:bob"] = inbox.Retention{MaxItems: 50_000}
}

// prepareSparedDeadLetter has a queue at the limit of another owner, who spares the dead item 1.
func prepareSparedDeadLetter(h *house) {
	h.subscribe("s", "w", rules("share=one consume=on_ack attempts=1 limit=1"))
	h.fill("q", 3)
	h.pull("s", "w")
	h.nack(1)
	h.limits["q"] = inbox.Retention{MaxItems: 1}
	h.putState(inbox.LimitsPrefix+"q", domain.JSON(inbox.HeldLimits{{Owner: "other", MaxItems: 2}}))
	h.put(keyed("a"))
}

func (h *house) putState(name, data string) {
	h.must(h.place.Open().Update(h.Context(), func(tx storage.Writer) error {
		return tx.PutState(inbox.State{Name: name, Version: 1, Data: []byte(data)})
	}))
}

func publisherCases() []useCase {
	data := func([]int64) ([]byte, error) { return []byte("{}"), nil }
	return []useCase{
		succeeds("Publish", func(c caller) error {
			return c.publish(app.Message{Queue: "q", Payload: []byte("2"), DedupeSelector: "."})
		}),
		succeeds("Publish again", func(c caller) error {
			return c.publish(app.Message{Queue: "q", Payload: []byte("1"), DedupeSelector: "."})
		}),
		succeeds("Publish later", func(c caller) error { return c.publish(delayed("later", 9)) }),
		succeeds("Enqueue", func(c caller) error { return c.Enqueue(c.ctx, keyed("a")) }),
		succeeds("PublishAll", func(c caller) error {
			now, _ := c.Prepare(c.ctx, keyed("a"))
			later, _ := c.Prepare(c.ctx, delayed("later", 9))
			return errorOf(c.PublishAll(c.ctx, "q", []app.Draft{now, later}))
		}),
		succeeds("PublishOnce", func(c caller) error {
			draft, _ := c.Prepare(c.ctx, keyed("a"))
			return errorOf(c.PublishOnce(c.ctx, "q", "batch", []app.Draft{draft, draft}))
		}),
		succeeds("Publish for a relay", func(c caller) error {
			messages := []inbox.Scheduled{{Queue: "q", Payload: []byte("1")}, {Queue: "q", Payload: []byte("1"), Dedupe: "unwanted"}}
			isUnwanted := func(m inbox.Scheduled) bool { return m.Dedupe == "unwanted" }
			return errorOf(c.PublishRelayed(c.ctx, []app.StateChange{{Name: "receipt", Data: data}}, messages, isUnwanted))
		}),
		succeeds("Send later", func(c caller) error {
			return errorOf(c.Send(c.ctx, app.Send{From: "ann", To: "bob", Text: "hi", Release: inbox.When{In: 9}}))
		}),
		succeeds("LeaveLimits", func(c caller) error { c.LeaveLimits(c.ctx, "q"); return nil }),
		succeeds("ForgetDedupe", func(c caller) error { return c.ForgetDedupe(c.ctx, inbox.Item{Queue: "q", ID: 2}) }),
		succeeds("HeldLimits", func(c caller) error { return errorOf(c.HeldLimits(c.ctx)) }),
		succeeds("ForgetLimit", func(c caller) error { return c.ForgetLimit(c.ctx, "q", "other") }),
		succeeds("State", func(c caller) error { return errorOf(c.State(c.ctx, "poll")) }),
		succeeds("States", func(c caller) error { return errorOf(c.States(c.ctx, "")) }),
		succeeds("CommitState", func(c caller) error {
			return errorOf(c.CommitState(c.ctx, app.StateChange{Name: "poll", Data: data, Queue: "q", Withdraw: []int64{3, 4}}))
		}),
		succeeds("CommitKnownState", func(c caller) error {
			change := app.StateChange{Name: "poll", Data: data, Queue: "other", Publish: []app.Message{{Payload: []byte("1")}}}
			return c.CommitKnownState(c.ctx, inbox.State{Name: "poll", Version: 1}, change)
		}),
	}
}
