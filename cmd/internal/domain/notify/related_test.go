package notify

import (
	"strings"
	"testing"
)

// Each list of entries is read a hundred seconds after the one before, beginning at start+100.
// Rules: SEE-4.11, SEE-8.4
func TestRelatedEntriesShareANotification(t *testing.T) {
	const start = 1_800_000_000
	grouped := func(key, group string) Entry { return Entry{Key: key, Text: key, Once: true, Group: group} }
	stop := func(key string, since int64) Entry {
		return Entry{Key: key, Text: key, Once: true, Agent: "app", ToldSince: start + since}
	}
	a, b := grouped("a", "g"), grouped("b", "g")
	early := stop("s", 50)
	early.IsEarly = true
	red, dialog := Entry{Key: "red", Text: "red", Agent: "app"}, Entry{Key: "dialog", Text: "dialog", Agent: "app", HoldsAgent: true}
	for name, c := range map[string]struct {
		lists      [][]Entry
		firstFails bool
		want       string
	}{
		"at once":               {lists: [][]Entry{{a, grouped("x", "h"), b}}, want: "a (and 1 more), x"},
		"while one is listed":   {lists: [][]Entry{{a}, {a}, {a, b}, {b}}, want: "a"},
		"after none was listed": {lists: [][]Entry{{a}, {}, {b}}, want: "a, b"},
		"after a failure":       {lists: [][]Entry{{a}, {b}}, firstFails: true, want: "a, b"},

		"a stop with its reason":       {lists: [][]Entry{{red, stop("s", 50)}, {stop("s", 150)}}, want: "red"},
		"a stop after its reason":      {lists: [][]Entry{{red}, {stop("s", 100)}}, want: "red"},
		"a stop after an old reason":   {lists: [][]Entry{{red}, {red}, {red, stop("s", 101)}}, want: "red, s"},
		"a stop that is not due":       {lists: [][]Entry{{early}}, want: ""},
		"that with its reason":         {lists: [][]Entry{{red, early}, {}, {stop("s", 250)}}, want: "red"},
		"a stop of another agent":      {lists: [][]Entry{{{Key: "x", Text: "x", Agent: "blog"}, stop("s", 50)}}, want: "x, s"},
		"a new reason after a stop":    {lists: [][]Entry{{stop("s", 50)}, {red}}, want: "s, red"},
		"stops that share a name":      {lists: [][]Entry{{stop("s", 50), stop("t", 50)}, {stop("u", 50)}}, want: "s, t, u"},
		"a stop right after a dialog":  {lists: [][]Entry{{dialog}, {dialog}, {stop("s", 200)}}, want: "dialog"},
		"a stop long after a dialog":   {lists: [][]Entry{{dialog}, {}, {stop("s", 200)}}, want: "dialog, s"},
		"a stop that has failed to go": {lists: [][]Entry{{stop("s", 50)}, {red, stop("s", 50)}}, firstFails: true, want: "s, red, s"},
	} {
		var memory Memory
		var got []string
		for i, entries := range c.lists {
			var sent []Notification
			if memory, sent = memory.Next(entries, start+int64(100*(i+1))); i == 0 && c.firstFails {
				memory = memory.AfterFailure(sent[0], start+100)
			}
			for _, n := range sent {
				got = append(got, strings.TrimPrefix(n.Text, "tundish: "))
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
