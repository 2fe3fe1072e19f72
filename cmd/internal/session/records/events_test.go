package records

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
)

func usedStore(t *testing.T) *Store {
	t.Helper()
	store := Open(t.TempDir(), "/mail.db")
	if err := store.WithLock(t.Context(), func(context.Context) error { return nil }); err != nil {
		t.Fatal(err)
	}
	return store
}

func reasonsOf(store *Store, query EventQuery) string {
	var reasons []string
	for event := range store.Events(query) {
		reasons = append(reasons, event.Reason)
	}
	return strings.Join(reasons, " ")
}

// Rules: LOG-3.1
func TestAStateIsRecordedAgainOnlyAfterSomethingElseHasHappened(t *testing.T) {
	store := usedStore(t)
	failure := history.Event{Kind: history.Failed, Agent: "fixer", Reason: "hook"}
	for _, event := range []history.Event{
		failure, failure, {Kind: history.Woken, Agent: "other", Reason: "elsewhere"}, failure, {Kind: history.Woken, Agent: "fixer", Reason: "here"}, failure,
	} {
		store.RecordEvent(event)
	}
	if got := reasonsOf(store, EventQuery{}); got != "hook here elsewhere hook" {
		t.Errorf("the events are %q", got)
	}
}

// Rules: LOG-2.2
func TestTheFileOfEventsIsBoundedAndSurvivesACutLine(t *testing.T) {
	store, event := usedStore(t), history.Event{Kind: history.Started, Folder: strings.Repeat("x", 100<<10)}
	for range 250 {
		store.RecordEvent(event)
	}
	if _, err := appendTo(store.file(eventsFile), []byte("\n1797505200000 {\"kind\":\"wo")); err != nil {
		t.Fatal(err)
	}
	store.RecordEvent(history.Event{Kind: history.Closed})

	for _, name := range []string{eventsFile, oldEventsFile} {
		if info, err := os.Stat(store.file(name)); err != nil || info.Size() > maxEventsBytes+101<<10 {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
	kept := slices.Collect(store.Events(EventQuery{}))
	if len(kept) < 80 || len(kept) > 170 || kept[0].Kind != history.Closed || kept[1].Folder != event.Folder {
		t.Errorf("%d events are kept, and the last is %v", len(kept), kept[0].Kind)
	}
}

// Rules: LOG-5.1
func TestAQueryOfEventsLooksPastAFewOlderOnes(t *testing.T) {
	store, now := usedStore(t), time.Now()
	store.RecordEvent(history.Event{At: now, Kind: history.Woken, Agent: "fixer", Reason: "unread"})
	for range MaxDisorder + 1 {
		store.RecordEvent(history.Event{At: now.Add(-2 * time.Hour), Kind: history.Woken, Agent: "fixer"})
	}
	for _, event := range []history.Event{
		{Kind: history.Woken, Agent: "fixer", Reason: "woken"},
		{Kind: history.Pushed, Agent: "fixer", Reason: "late", At: now.Add(-2 * time.Hour)},
		{Kind: history.Paused, Reason: "all"},
		{Kind: history.Paused, Agent: "fixer2", Reason: "other", Detail: `"agent":"fixer"`},
	} {
		store.RecordEvent(event)
	}
	if got := reasonsOf(store, EventQuery{Since: now.Add(-time.Hour), Agent: "fixer"}); got != "all woken" {
		t.Errorf("the events are %q", got)
	}
}
