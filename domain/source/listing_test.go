package source

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func lister(project string) Source {
	return Source{Command: []string{"list", project}, JQ: ".[]", ID: ".n"}
}

func seven(text string) []Event { return []Event{{ID: "7", Text: text}} }

// Rules: SRC-3.5
func TestWhichEditsMakeAKnownIDNew(t *testing.T) {
	const login, feed = `{"n":7,"title":"Login <fails>"}`, `{"n":7,"title":"Feed"}`
	type facts struct {
		before, after string
		edited        Source
	}
	row := table.Of(t, facts{before: login, after: feed, edited: lister("blog")}, func(f facts) bool {
		memory := stored(t, lister("app").Next(Memory{}, seven(f.before), start).Memory)
		plan := f.edited.Next(memory, seven(f.after), start+5)
		again := f.edited.Next(stored(t, plan.Memory), seven(f.after), start+10)
		if again.Message != "" || domain.JSON(again.Memory) != domain.JSON(plan.Memory) {
			t.Errorf("%+v: an unchanged listing changes something", f)
		}
		return plan.Message != ""
	})
	row("the command lists another project", true, nil)
	row("jq selects another project", true, func(f *facts) { f.edited = lister("app"); f.edited.JQ = ".blog[]" })
	row("the id is another field", true, func(f *facts) { f.edited = lister("app"); f.edited.ID = ".m" })
	row("the entry starts with new events", true, func(f *facts) { f.edited.OnlyNew = true })
	row("the event was retitled, and nothing edited", false, func(f *facts) { f.edited = lister("app") })
	row("only the request and the pause were edited", false, func(f *facts) { f.edited = lister("app"); f.edited.Text, f.edited.Every = "Fix it.", 9 })
	row("the event is the same", false, func(f *facts) { f.after = login })
	row("it has gained a field", false, func(f *facts) { f.after = `{"labels":[],"n":7,"title":"Login <fails>"}` })
	row("it has lost a field", true, func(f *facts) { f.after = `{"n":7}` })
	row("it is the same string", false, func(f *facts) { f.before, f.after = "7 Login", "7 Login" })
	row("it is another string", true, func(f *facts) { f.before, f.after = "7 Login", "7 Feed" })
}

// Rules: SRC-3.5
func TestEventsAreSentOnceThroughSeveralEdits(t *testing.T) {
	type run struct{ project, listed, sent string } // an event is a digit, which is its id, and a letter
	for name, runs := range map[string][]run{
		"the same id appears later":    {{"app", "7a", "7a"}, {"blog", "8b", "8b"}, {"blog", "7b 8b", "7b"}},
		"the id was already missing":   {{"app", "7a", "7a"}, {"app", "", ""}, {"blog", "7b", "7b"}},
		"the edit is undone":           {{"app", "7a", "7a"}, {"blog", "7b", "7b"}, {"app", "7a", ""}},
		"a change before the edit":     {{"app", "7a", "7a"}, {"app", "7b", ""}, {"app2", "7b", ""}},
		"many harmless edits":          {{"a", "7a", "7a"}, {"b", "7a", ""}, {"c", "7a", ""}, {"d", "7a", ""}, {"e", "7a", ""}},
		"many projects":                {{"a", "7a", "7a"}, {"b", "8b", "8b"}, {"c", "8c", "8c"}, {"d", "8d", "8d"}, {"e", "7e", "7e"}},
		"two machines list a counter":  {{"mac", "7a", "7a"}, {"linux", "7b", "7b"}, {"mac", "7c", ""}, {"linux", "7d", ""}},
		"two machines list one event":  {{"mac", "7a", "7a"}, {"linux", "7a 8a", "8a"}, {"mac", "7a 8a", ""}},
		"a second event shares the id": {{"app", "7a 7b", "7a"}, {"app2", "7a 7b", ""}},
	} {
		var memory Memory
		for i, r := range runs {
			listed := events(strings.Fields(r.listed)...)
			for i := range listed {
				listed[i].ID = listed[i].ID[:1]
			}
			plan := lister(r.project).Next(memory, listed, start+int64(i))
			if got := strings.Join(quoted(plan.Message), " "); got != r.sent {
				t.Errorf("%s: run %d sends %q, want %q", name, i+1, got, r.sent)
			}
			memory = stored(t, plan.Memory)
		}
	}
}

// Rules: SRC-2.2, SRC-3.5
func TestAnotherProjectsEventsWaitForRoom(t *testing.T) {
	memory := lister("app").Next(Memory{}, events("7", "8"), start).Memory
	filling := strings.Repeat("x", maxQuoteBytes*2/3) // a message has room for one
	listed := []Event{{ID: "7", Text: "a" + filling}, {ID: "8", Text: "b" + filling}}
	for _, want := range []string{"a", "b", ""} {
		plan := lister("blog").Next(memory, listed, start)
		if got := strings.TrimSuffix(strings.Join(quoted(plan.Message), " "), filling); got != want {
			t.Errorf("got %.20q, want %q", got, want)
		}
		memory = stored(t, plan.Memory)
	}
}

// Rules: SRC-3.2, SRC-3.5
func TestListingsForgetWhatTheMemoryForgets(t *testing.T) {
	memory := lister("app").Next(Memory{}, events("7"), start).Memory
	memory = lister("blog").Next(memory, events("8"), start+5).Memory
	memory = lister("blog").Next(memory, events("8"), start+5+hour).Memory
	if len(memory.Listings) != 1 || lister("app").Next(memory, events("7"), start+2*hour).Message == "" {
		t.Errorf("got %+v", memory)
	}
}

// Rules: SRC-3.5
func TestAMemoryWithoutListingsRepeatsNothing(t *testing.T) {
	var memory Memory
	released := fmt.Sprintf(`{"known":{%q:0,%q:%d}}`, hash("7"), hash("8"), start)
	if err := json.Unmarshal([]byte(released), &memory); err != nil {
		t.Fatal(err)
	}

	plan := lister("app").Next(memory, events("7"), start+5)
	memory = stored(t, plan.Memory)
	if reopened := lister("app").Next(memory, events("7", "8"), start+10); plan.Message != "" || reopened.Message != "" {
		t.Errorf("the runs send %q and %q", plan.Message, reopened.Message)
	}
	if got := quoted(lister("blog").Next(memory, []Event{{"7", "Feed"}, {"8", "Typo"}}, start+10).Message); len(got) != 2 {
		t.Errorf("another project sends %q", got)
	}
}

// Rules: SRC-3.5
func TestTheLargestMemoryFitsIntoAState(t *testing.T) {
	memory := Memory{Known: map[string]int64{}}
	listed := numbered(0, maxKnown)
	for _, event := range listed {
		memory.Known[hash(event.ID)] = start
	}
	for _, nameBytes := range []int{maxFieldBytes - 10, inbox.MaxStateBytes} {
		listed[0].Text = fmt.Sprintf(`{%q:1}`, strings.Repeat("k", nameBytes))
		for edit := range maxListings + 1 {
			memory.Listings = listings(memory.Listings).after(fmt.Sprint(edit), listed, memory.Known)
		}
		if size := len(domain.JSON(memory)); size > inbox.MaxStateBytes || len(memory.Listings) != maxListings {
			t.Errorf("%d listings take %d bytes", len(memory.Listings), size)
		}
	}
}
