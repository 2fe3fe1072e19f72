package session

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: HOOK-5.2
func TestHooksPrintCountersOfOwnMailOnlyIfTheyCallForAction(t *testing.T) {
	named := func(name string) inbox.Subscription {
		return inbox.Subscription{Name: name, Rules: inbox.DefaultRules(name)}
	}
	mailbox := named("mail:fixer")
	route := inbox.Route("ann", "github-watch", "me/app", "fix", inbox.DefaultRules("github-watch"))
	for name, c := range map[string]struct {
		subscription inbox.Subscription
		status       inbox.Status
		hasLine      bool
	}{
		"its mailbox":            {mailbox, inbox.Status{}, false},
		"its branch":             {route, inbox.Status{}, false},
		"a user's subscription":  {named("ci"), inbox.Status{}, true},
		"another agent's mail":   {named("mail:other"), inbox.Status{}, true},
		"more mail":              {route, inbox.Status{More: true}, true},
		"an item without an ack": {mailbox, inbox.Status{Unacked: 1}, true},
		"a lease":                {mailbox, inbox.Status{Lease: 300}, true},
		"a dead letter":          {mailbox, inbox.Status{Counts: inbox.Counts{Parked: 1}}, true},
		"an error of a filter":   {route, inbox.Status{Counts: inbox.Counts{Errors: 1}}, true},
		"lost mail":              {mailbox, inbox.Status{Counts: inbox.Counts{Dropped: 1}}, true},
	} {
		c.status.Delivered = 1
		batch := inbox.Batch{
			Status: c.status, Texts: []string{"[q#1] text"}, Printed: true,
			Subscription: c.subscription, Binding: inbox.Binding{Subscriber: "fixer"},
		}
		plan := inbox.Plan{Batches: []inbox.Batch{batch, {Subscription: named("silent")}}}
		want := "[q#1] text\n"
		if c.hasLine {
			want = string(plan.Output())
		}
		if got := HookOutput(plan); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
