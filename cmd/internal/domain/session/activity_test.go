package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SEE-5.1
func TestSessionWorksOrWaitsWithItsSubagents(t *testing.T) {
	asking := Activity{InTurn: true, Dialog: OpenDialog{Kind: "permission prompt"}}
	for name, c := range map[string]struct {
		own, subagent, want Activity
		isAtWork            bool
	}{
		"both rest":               {},
		"only the parent works":   {Activity{InTurn: true}, Activity{}, Activity{InTurn: true}, true},
		"only the subagent works": {Activity{}, Activity{InTurn: true}, Activity{HasBusySubagent: true}, true},
		"another subagent works":  {Activity{HasBusySubagent: true}, Activity{}, Activity{HasBusySubagent: true}, true},
		"the subagent asks":       {Activity{}, asking, Activity{HasBusySubagent: true, Dialog: OpenDialog{Kind: "permission prompt", OfSubagent: true}}, true},
		"both ask":                {asking, asking, Activity{InTurn: true, HasBusySubagent: true, Dialog: asking.Dialog}, true},
	} {
		if got := c.own.WithSubagent(c.subagent); got != c.want || got.IsAtWork() != c.isAtWork {
			t.Errorf("%s: got %+v, at work: %t", name, got, got.IsAtWork())
		}
	}
}

// Rules: SEE-5.1
func TestDialogOfASubagentNeedsTheUserButBlocksNoMail(t *testing.T) {
	for subagentAsks, want := range map[bool]Reason{false: Dialog, true: ""} {
		f := Facts{Session: &Session{}, Now: time.Unix(1e9, 0), Dialog: "permission prompt", SubagentAsks: subagentAsks, Waiter: Waiter{Runs: true}}
		if got := WakeBlockerFor(f, inbox.Subscription{Name: "mail:app"}).Reason; got != want || Stoppage(f).Reason != Dialog {
			t.Errorf("subagent asks: %t: the blocker is %q, and the stoppage %q", subagentAsks, got, Stoppage(f).Reason)
		}
	}
}

// Rules: SEE-7.4
func TestPromptSettlesOnlyWhatTheSessionHasAsked(t *testing.T) {
	s := Session{Name: "app.claude", Began: 100}
	for name, c := range map[string]struct {
		message inbox.Message
		sentAt  int64
		want    bool
	}{
		"its question":         {inbox.Message{From: "app.claude"}, 100, true},
		"another agent's":      {inbox.Message{From: "app.codex"}, 100, false},
		"an earlier session's": {inbox.Message{From: "app.claude"}, 99, false},
		"its reply":            {inbox.Message{From: "app.claude", Re: 7}, 100, true},
	} {
		if got := s.IsSettledByPrompt(c.message, c.sentAt); got != c.want {
			t.Errorf("%s: settled is %t", name, got)
		}
	}
}
