package service

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: MSG-6.2
func TestNoteOnAnUnknownAgentSuggestsASimilarName(t *testing.T) {
	agents := []string{"planner", "reviewer"}
	for _, tt := range []struct {
		sent   app.Sent
		agents []string
		want   []string
	}{
		{app.Sent{To: "reviewer"}, agents, nil},
		{app.Sent{To: "reviwer", Unknown: true}, agents, []string{"nobody has read mail as reviwer yet; the message waits. Did you mean reviewer?"}},
		{app.Sent{To: "claude", Unknown: true}, []string{"app.claude"}, []string{"nobody has read mail as claude yet; the message waits. Did you mean app.claude?"}},
		{app.Sent{To: "nobody-like-this", Unknown: true}, agents, []string{"nobody has read mail as nobody-like-this yet; the message waits"}},
		{app.Sent{To: "reviwer", Unknown: true}, nil, []string{"nobody has read mail as reviwer yet; the message waits"}},
	} {
		if got := unknownRecipientNote(tt.sent, tt.agents); !slices.Equal(got, tt.want) {
			t.Errorf("%+v: %q", tt.sent, got)
		}
	}
}

// Rules: MSG-6.2
func TestOnlyNamesInUseAreSuggested(t *testing.T) {
	var all Directory
	for _, name := range []string{"jobs", "mail:reader", "mail:typo", "news"} {
		rules := inbox.DefaultRules(name)
		rules.Start = inbox.StartNew
		all.Subscriptions = append(all.Subscriptions, inbox.NewSubscription(name, rules, 0))
	}
	all.Bindings = []inbox.Binding{
		{Subscription: "jobs", Subscriber: "worker"},
		{Subscription: "mail:reader", Subscriber: "reader", LastPull: 1},
		{Subscription: "mail:typo", Subscriber: "typo"},
		{Subscription: "news", Subscriber: "worker"},
		{Subscription: "unlisted", Subscriber: "reserved"},
	}

	if got, want := all.knownNames(), []string{"reader", "worker"}; !slices.Equal(got, want) {
		t.Errorf("the known names are %q, want %q", got, want)
	}
}

// Rules: MSG-6.3
func TestNoteOnAMistypedQueueSuggestsASimilarName(t *testing.T) {
	subscribed := []string{"builds", "ci", "github", "mail:reviewer"}
	for queue, want := range map[string]string{
		"builds": "", "build": "builds", "Builds": "builds", "bulids": "builds", "CI": "ci", "cd": "", "gitlab": "", "githug": "github",
		"mail:reviwer": "", "new": "",
	} {
		var lines []string
		if want != "" {
			lines = []string{"no subscription reads the queue " + queue + ", but one reads " + want}
		}
		if got := mistypedQueueNote(queue, slices.Clone(subscribed)); !slices.Equal(got, lines) {
			t.Errorf("%s: %q", queue, got)
		}
	}
}
