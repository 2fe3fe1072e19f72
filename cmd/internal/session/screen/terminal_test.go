package screen

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

func second(n int64) time.Time { return time.Unix(1000+n, 0) }

// tty is a terminal that started at the second of its id.
func tty(id int, folder, shows string, typed int64, args ...string) terminal {
	return terminal{Process: process.Process{ID: id, Folder: folder, Args: append([]string{"codex"}, args...), Started: second(int64(id))}, shows: shows, lastInput: second(typed)}
}

// Rules: WAKE-7.1
func TestTerminalThatOpenedAConversationIsFound(t *testing.T) {
	for name, c := range map[string]struct {
		all     []terminal
		cleared bool
		want    int
	}{
		"the one in the folder":   {[]terminal{tty(1, "/p", "", 60), tty(2, "/q", "", 60)}, false, 1},
		"a second one":            {[]terminal{tty(1, "/p", "a", 61), tty(49, "/p", "", 60)}, false, 49},
		"three without a prompt":  {[]terminal{tty(1, "/p", "", 61), tty(49, "/p", "", 60), tty(55, "/p", "", 61)}, false, 49},
		"cleared beside a new":    {[]terminal{tty(1, "/p", "a", 50), tty(49, "/p", "", 60)}, true, 1},
		"cleared, one of two":     {[]terminal{tty(1, "/p", "a", 48), tty(2, "/p", "b", 20)}, true, 1},
		"/new beside an unused":   {[]terminal{tty(1, "/p", "a", 50), tty(2, "/p", "", 2)}, false, 1},
		"its waiter has found it": {[]terminal{{Process: process.Process{ID: 1}, notified: "id"}, tty(2, "/p", "b", 60)}, true, 1},
		"known already":           {[]terminal{tty(1, "/p", "id", 2), tty(2, "/p", "", 60)}, false, 1},
		"started with --cd":       {[]terminal{tty(1, "/q", "", 60, "--cd=/p")}, false, 1},
		"folders are not known":   {[]terminal{tty(1, "", "", 60)}, false, 1},
		"one without the server":  {[]terminal{tty(1, "/p", "", 60, "--no-daemon")}, false, 0},
		"the user has left":       {nil, false, 0},
	} {
		if got, ok := likeliestTerminal(c.all, "id", "/p", c.cleared, second(50)); got.ID != c.want || ok != (c.want != 0) {
			t.Errorf("%s: the terminal is %d, want %d", name, got.ID, c.want)
		}
	}
}

// Somebody has opened the conversation "new" in /p at second 50. What does terminal 1 show?
// Rules: SES-7.1
func TestConversationOnTheScreenIsFound(t *testing.T) {
	typed, twin := tty(1, "/p", "old", 48), tty(2, "/p", "b", 49)
	holder := twin
	holder.files = []string{"new.lock"}
	for name, c := range map[string]struct {
		all        []terminal
		shown, now int64
		lastTurn   int64
		unloaded   bool
		want       string
	}{
		"it was cleared":            {all: []terminal{typed}, want: "new"},
		"nobody typed into it":      {all: []terminal{tty(1, "/p", "old", 30), twin}, want: "old"},
		"it got a prompt since":     {all: []terminal{typed}, shown: 51, want: "old"},
		"another has started":       {all: []terminal{typed, tty(49, "/p", "", 49)}, want: "old"},
		"one has started elsewhere": {all: []terminal{typed, tty(49, "/q", "", 49)}, want: "new"},
		"the other is elsewhere":    {all: []terminal{typed, tty(2, "/q", "b", 49)}, want: "new"},
		"it is elsewhere":           {all: []terminal{tty(1, "/q", "old", 49), twin}, want: "old"},
		"the other holds its lock":  {all: []terminal{typed, holder}, want: "old"},
		"it may be either":          {all: []terminal{typed, twin}, want: ""},
		"its own is still loaded":   {all: []terminal{typed, twin}, now: 130, want: "old"},
		"a late turn keeps it":      {all: []terminal{typed, twin}, lastTurn: 70, now: 130, want: ""},
		"it outlasts that turn":     {all: []terminal{typed, twin}, lastTurn: 70, now: 141, want: "old"},
		"later turns do not count":  {all: []terminal{typed, twin}, lastTurn: 150, now: 160, want: "old"},
		"its own has been unloaded": {all: []terminal{typed, twin}, now: 115, unloaded: true, want: "new"},
	} {
		all := screen{c.all, map[string]time.Time{"new": second(50)}, func(string) string { return "/p" }, second(max(c.now, 55)), second(c.lastTurn)}
		if got := all.conversationOf(&session.Session{Process: 1, Conversation: "old", ShownAt: second(c.shown).UnixMicro()}, !c.unloaded); got != c.want {
			t.Errorf("%s: it shows %q, want %q", name, got, c.want)
		}
	}
}
