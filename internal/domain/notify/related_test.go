package notify

import (
	"strings"
	"testing"
)

// Each list of entries is read a hundred seconds after the one before, beginning at start+100.
// Rules: SEE-4.8, SEE-4.11
func TestRelatedEntriesShareANotification(t *testing.T) {
	const start = 1_800_000_000
	grouped := func(key, group string) Entry { return Entry{Key: key, Text: key, Once: true, Group: group} }
	following := func(key, series string, attendedAt int64) Entry {
		return Entry{Key: key, Text: key, Once: true, Series: series, AttendedAt: start + attendedAt}
	}
	a, b, first := grouped("a", "g"), grouped("b", "g"), following("a", "s", 50)
	for name, c := range map[string]struct {
		lists      [][]Entry
		firstFails bool
		want       string
	}{
		"at once":                {lists: [][]Entry{{a, grouped("x", "h"), b}}, want: "a (and 1 more), x"},
		"while one is listed":    {lists: [][]Entry{{a}, {a}, {a, b}, {b}}, want: "a"},
		"after none was listed":  {lists: [][]Entry{{a}, {}, {b}}, want: "a, b"},
		"after a failure":        {lists: [][]Entry{{a}, {b}}, firstFails: true, want: "a, b"},
		"the user has attended":  {lists: [][]Entry{{first}, {first}, {following("b", "s", 150)}}, want: "a"},
		"but only to the first":  {lists: [][]Entry{{first}, {following("b", "s", 150)}, {following("c", "s", 150)}}, want: "a, c"},
		"another series":         {lists: [][]Entry{{first}, {following("b", "t", 150)}}, want: "a, b"},
		"the first has moved on": {lists: [][]Entry{{first}, {following("a", "t", 50)}, {following("b", "t", 250)}}, want: "a"},
		"the first never came":   {lists: [][]Entry{{first}, {following("b", "s", 150)}}, firstFails: true, want: "a, b"},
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
