package history

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Rules: LOG-1.9
func TestAMailAndItsPromptWakeUpAreOneEntry(t *testing.T) {
	at := func(second int64, kind Kind, agent string, items ...int64) Entry {
		return Entry{Event: Event{At: time.Unix(second, 0), Kind: kind, Agent: agent, Items: items}}
	}
	message, failure, woken := at(100, Message, "ann", 7), at(100, Checks, "app", 7), at(101, Woken, "app", 7)
	for name, c := range map[string]struct {
		entries []Entry
		want    []string
	}{
		"a message":               {[]Entry{message, woken}, []string{"message; app was woken"}},
		"news":                    {[]Entry{failure, woken}, []string{"checks; app was woken"}},
		"news recorded late":      {[]Entry{at(99, Woken, "app", 7), failure}, []string{"checks; app was woken"}},
		"two agents":              {[]Entry{failure, woken, at(101, Woken, "web", 7)}, []string{"checks; app was woken; web was woken"}},
		"with older mail":         {[]Entry{at(1, Checks, "app", 3), failure, at(101, Woken, "app", 3, 7)}, []string{"checks", "checks; app was woken with this and 1 more"}},
		"a verdict in between":    {[]Entry{message, at(100, Checks, "app"), woken}, []string{"message; app was woken", "checks"}},
		"a minute later":          {[]Entry{message, at(160, Woken, "app", 7)}, []string{"message", "woken"}},
		"held in between":         {[]Entry{message, at(100, Held, "app", 7), woken}, []string{"message", "held", "woken"}},
		"mail without an entry":   {[]Entry{message, at(101, Woken, "app", 8)}, []string{"message", "woken"}},
		"a failed turn's mail":    {[]Entry{message, at(101, Woken, "app")}, []string{"message", "woken"}},
		"delivered during a turn": {[]Entry{message, at(101, Delivered, "app", 7)}, []string{"message", "delivered"}},
	} {
		var got []string
		for _, entry := range JoinWakeUps(c.entries) {
			got = append(got, string(entry.Kind)+entry.wakeUpWords())
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}
