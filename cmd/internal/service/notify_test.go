package service

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: NOTIFY-2.1
func TestAnAnswerThatACommandWaitsForIsNotNotified(t *testing.T) {
	agenda := Agenda{Messages: []app.Letter{
		{ID: 2, Message: inbox.Message{From: "fixer", Text: "awaited", Re: 1, Held: 100}},
		{ID: 3, Message: inbox.Message{From: "fixer", Text: "late", Re: 1}},
	}}
	if entries := NotifyEntries(agenda.Findings(time.Unix(90, 0))); len(entries) != 1 || !strings.Contains(entries[0].Text, "late") {
		t.Errorf("the entries are %+v", entries)
	}
}

// Rules: SEE-3.4
func TestADialogIsNamedToTheUserAndToASender(t *testing.T) {
	blocked := session.BlockedSession{Record: session.Record{Name: "fixer"}, Command: "rm -r\nbuild"}
	blocked.Reason, blocked.Detail = "dialog", "permission prompt"
	if text := explainBlocker(blocked, time.Now()).Text; !strings.HasSuffix(text, `it wants to run "rm -r build"`) {
		t.Errorf("the user reads %q", text)
	}
	notes := new(Service).delayNotes("fixer", session.Agent{Sessions: []session.Session{{Dialog: "permission prompt"}}})
	if len(notes) != 1 || !strings.Contains(notes[0], "the message waits until that is answered") {
		t.Errorf("the sender reads %q", notes)
	}
}

// Rules: SEE-3.6
func TestANewDialogIsOnTheAgendaButNotNotified(t *testing.T) {
	for isNew, wantEntries := range map[bool]int{true: 0, false: 1} {
		blocked := session.BlockedSession{Record: session.Record{Name: "fixer"}}
		blocked.Reason, blocked.Quiet = "dialog", isNew
		alarms, _ := SplitNotifiable([]Finding{explainBlocker(blocked, time.Now())})
		if entries := NotifyEntries(alarms); len(alarms) != 1 || len(entries) != wantEntries {
			t.Errorf("with isNew %t, there are %d alarms and %d entries, want 1 and %d", isNew, len(alarms), len(entries), wantEntries)
		}
	}
}
