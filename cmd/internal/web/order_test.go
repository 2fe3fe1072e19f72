package web

import (
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: KEY-2.2, KEY-2.4
func TestPageSaysWhichJobHoldsAKey(t *testing.T) {
	r := newRig(t)
	rules := inbox.DefaultRules("jobs")
	rules.Share, rules.Consume, rules.MaxAttempts, rules.OrderByKey = inbox.One, inbox.OnAck, 1, true
	r.subscribe("jobs", "fixer", rules)
	first := r.publish("jobs", "account", "1")
	r.publish("jobs", "account", "2")
	r.pull("jobs", "fixer")
	_, err := r.inbox.Nack(t.Context(), app.Nack{Items: []int64{first}, Subscriber: "fixer"})
	r.must(err)

	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	inOrder(t, r.get("/"), "Dead letter", "it holds up the later jobs with its key")
	inOrder(t, r.get("/item?id=2"), "It waits behind job 1")
	inOrder(t, r.click(r.get("/"), "Cancel"), "cancelling job 1 releases any later jobs with the same key")
}
