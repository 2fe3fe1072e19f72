package service

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
)

// Rules: MSG-6.2
func TestNoteOnAnUnknownAgentSuggestsASimilarName(t *testing.T) {
	agents := []app.Agent{{Name: "planner"}, {Name: "reviewer"}, {Name: "reviwer", Unknown: true}}
	for _, tt := range []struct {
		sent   app.Sent
		agents []app.Agent
		want   []string
	}{
		{app.Sent{To: "reviewer"}, agents, nil},
		{app.Sent{To: "reviwer", Unknown: true}, agents, []string{"nobody has read mail as reviwer yet; the message waits. Did you mean reviewer?"}},
		{app.Sent{To: "claude", Unknown: true}, []app.Agent{{Name: "app.claude"}}, []string{"nobody has read mail as claude yet; the message waits. Did you mean app.claude?"}},
		{app.Sent{To: "nobody-like-this", Unknown: true}, agents, []string{"nobody has read mail as nobody-like-this yet; the message waits"}},
		{app.Sent{To: "reviwer", Unknown: true}, agents[2:], []string{"nobody has read mail as reviwer yet; the message waits"}},
	} {
		if got := unknownRecipientNote(tt.sent, knownNamesOf(tt.agents)); !slices.Equal(got, tt.want) {
			t.Errorf("%+v: %q", tt.sent, got)
		}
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
