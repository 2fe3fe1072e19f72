package mcpserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// What the command notes on standard error is in the answer of the tool, in words
// for one that writes no flags and runs no commands.
// Rules: MCP-3.5
func TestToolsReturnTheNotesOfTheCommands(t *testing.T) {
	h := newHouse(t, "w").connect()
	for i, test := range []struct {
		arguments args
		notes     []string
	}{
		{args{"filter": ".payload.ok = true"}, []string{"filter: a single = is an assignment, which always matches; use == to compare"}},
		{args{"filter": ".payload.ok == true"}, nil},
		{args{"filter": ".ok | not", "template": `"\(.title)"`}, []string{
			`filter reads the field "ok", which items do not have; what was published is in .payload`,
			`template reads the field "title", which items do not have; what was published is in .payload`,
		}},
	} {
		test.arguments["name"], test.arguments["queue"] = fmt.Sprintf("s%d", i), "q"
		if got := h.notesOf("subscribe", test.arguments); !slices.Equal(got, test.notes) {
			t.Errorf("%v gives %q", test.arguments, got)
		}
	}
	h.good("subscribe", args{"name": "jobs", "queue": "jobs", "share": "one", "consume": "on-ack"})
	h.good("publish", args{"queue": "jobs", "payload": 1})
	h.good("pull", args{"subscription": "jobs"})
	_, err := h.inbox.Subscribe(t.Context(), app.Subscribe{Name: "jobs", Subscriber: "v"})
	h.must(err)
	want := []string{
		"the rules of jobs now changed for v too",
		"with share all, these leased items will not be redelivered: 1; to recover them, run tundish subscribe jobs --as w --share one --consume on-ack; " +
			"then run tundish seek jobs --as w --to 1",
		`rules of jobs that were not repeated are back at their defaults; to keep them, add: share "one", consume "on-ack"`,
	}
	if got := h.notesOf("subscribe", args{"name": "jobs", "queue": "jobs"}); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	past := args{"queue": "q", "payload": 1, "at": "@1", "dedupe": "d"}
	want = []string{"the time of at has passed: it becomes an item with the next publish to q, or the next pull from it"}
	if got := h.notesOf("publish", past); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	for _, arguments := range []args{past, {"queue": "q", "payload": 1, "at": "@9000000000"}, {"queue": "q", "payload": 1}} {
		if got := h.notesOf("publish", arguments); got != nil {
			t.Errorf("%v gives %q", arguments, got)
		}
	}
}

// notesOf calls a tool, and answers the notes of its result.
func (h *house) notesOf(name string, arguments args) []string {
	h.Helper()
	var result struct{ Notes []string }
	h.must(json.Unmarshal([]byte(h.good(name, arguments)), &result))
	return result.Notes
}

// Rules: MCP-3.5
func TestAckAndNackReturnTheNotesOfTheCommands(t *testing.T) {
	h := newHouse(t, "w").connect()
	h.good("subscribe", args{"name": "jobs", "queue": "jobs", "share": "one", "consume": "on-ack", "max_attempts": 1})
	h.good("publish", args{"queue": "jobs", "payload": 1})
	h.good("pull", args{"subscription": "jobs"})

	for _, call := range []struct{ tool, note string }{
		{"nack", "item 1 is dead in jobs: attempt 1 was its last"},
		{"ack", "item 1 was a dead letter of jobs"},
	} {
		if got := h.notesOf(call.tool, args{"ids": []int{1}}); !slices.Equal(got, []string{call.note}) {
			t.Errorf("%s gives %q", call.tool, got)
		}
	}
}

// Rules: PUB-6.5
func TestPublishNamesJSONTextOnceForEachQueue(t *testing.T) {
	h := newHouse(t, "w").connect()
	for _, call := range []struct {
		queue   string
		payload any
		notes   int
	}{
		{queue: "ci", payload: args{"ok": false}},
		{queue: "ci", payload: "{not JSON}"},
		{queue: "ci", payload: `{"ok":false}`, notes: 1},
		{queue: "ci", payload: `{"ok":true}`},
		{queue: "deploys", payload: `[1]`, notes: 1},
	} {
		if got := h.notesOf("publish", args{"queue": call.queue, "payload": call.payload}); len(got) != call.notes {
			t.Errorf("%+v gives %q", call, got)
		}
	}
}

// Rules: CMD-2.10
func TestSubscribeNamesTheRulesThatEmptyValuesKeep(t *testing.T) {
	h := newHouse(t, "w").connect()
	h.good("subscribe", args{"name": "red", "queue": "ci", "filter": ".payload.failed", "limit": 2})

	got := h.notesOf("subscribe", args{"name": "red", "filter": "", "template": "", "limit": nil, "order_by_key": false})
	if want := []string{"filter stays as it was; to remove it, run tundish subscribe red --filter ''"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Rules: CMD-2.15, CMD-2.16
func TestSubscribeNamesTheRulesThatAWorkerKeeps(t *testing.T) {
	h := newHouse(t, "w").connect()
	if _, err := h.inbox.StartWorker(t.Context(), app.Consumer{Subscription: "red", Subscriber: "w", Queue: "ci", Filter: ".key"}); err != nil {
		t.Fatal(err)
	}

	got := h.notesOf("subscribe", args{"name": "red", "queue": "ci", "filter": "", "share": "one", "consume": "on-ack", "lease": "1m", "max_attempts": 3})
	if want := []string{"red keeps its filter, because a worker has started on it; to remove that, run tundish subscribe red --filter ''"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Rules: CMD-2.12
func TestSubscribeSaysWhenAChangeOfRulesAddsItsCaller(t *testing.T) {
	const note = "w is now a subscriber of red, beside fixer; to change only the rules, name one of its subscribers in the call; " +
		"if w will not pull, run tundish unsubscribe red --as w"
	for _, call := range []struct {
		arguments args
		hasNote   bool
	}{
		{args{"name": "red", "limit": 5}, true},
		{args{"name": "red", "limit": 5, "as": "w"}, false},
		{args{"name": "red", "limit": 5, "queue": "ci"}, false},
		{args{"name": "red"}, false},
	} {
		h := newHouse(t, "w").connect()
		_, err := h.inbox.Subscribe(t.Context(), app.Subscribe{Name: "red", Subscriber: "fixer", Rules: new(inbox.DefaultRules("ci"))})
		h.must(err)

		if got := h.notesOf("subscribe", call.arguments); slices.Contains(got, note) != call.hasNote {
			t.Errorf("%v gives %q", call.arguments, got)
		}
		if got := h.notesOf("subscribe", call.arguments); slices.Contains(got, note) {
			t.Errorf("%v gives the note again", call.arguments)
		}
	}
}
