package web

import (
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: VIEW-16.1, VIEW-16.2
func TestThePageAndTheMetricsCountDueMessagesAsItems(t *testing.T) {
	r := newRig(t)
	rules := inbox.DefaultRules("email")
	rules.Share, rules.Consume, rules.Filter = inbox.One, inbox.OnAck, `.payload == "wanted"`
	r.subscribe("mailer", "worker", rules)
	for _, payload := range []string{`"wanted"`, `"other"`} {
		_, err := r.inbox.Publish(r.Context(), app.Message{Queue: "email", Payload: []byte(payload), Release: inbox.When{In: 10}})
		r.must(err)
	}
	r.clock.at.Add(60)

	page := r.get("/queue?name=email")
	inOrder(t, page, "2 items", "no id yet", "other", "rejected", "no id yet", "wanted", "waiting")
	lacks(t, page, "This queue is empty", "/item?id=0", ">Cancel<")

	_, text, _ := r.ask("GET", "/metrics", "", bearer("token"))
	if got := figures(t, text)["items "]; got != 2 {
		t.Errorf("the metrics count %d items, want 2", got)
	}
}

// Rules: WEB-8.5
func TestEventsOfAKilledSessionRaiseNoAlert(t *testing.T) {
	r := newRig(t)
	r.subscribe("failures", "app.claude", inbox.DefaultRules("tests"))
	r.publish("tests", "", "1")
	r.save(&session.Record{Name: "app.claude", Role: "claude-code", Folder: t.TempDir(), Process: 1, StartTime: "earlier"}) // another process has its id now
	r.clock.at.Add(9000)

	_, text, _ := r.ask("GET", "/metrics", "", bearer("token"))
	if got := figures(t, text); got["unread_items "] != 1 || got["oldest_unread_seconds "] != 0 {
		t.Error(got)
	}
}
