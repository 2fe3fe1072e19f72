package mcpserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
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
		"leased items that nobody gets again under share all: 1; to get them back, run tundish subscribe jobs --as w --share one --consume on-ack; " +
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
