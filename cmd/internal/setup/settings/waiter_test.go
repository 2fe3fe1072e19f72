package settings

import (
	"strings"
	"testing"
)

// Rules: HEAL-2.2
func TestAPullingHookFindsOnlyAWaiterThatTheHostWouldRun(t *testing.T) {
	d := newDesk(t, "codex")
	pull := d.host.Command(program(t, d), "ann", "--db", "/t.db")
	expect := func(when string, pull []string, want string) {
		t.Helper()
		if got := strings.Join(d.host.WaiterArgs(d.place, pull, false), " "); got != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	applied(t, func() (*Change, error) { return d.plan(d.place, pull) })
	expect("without waking", pull[1:], "")

	d.trustInCodex(t)
	applied(t, func() (*Change, error) { return d.waking().plan(d.place, pull) })
	expect("while only the other hooks are trusted", pull[1:], "")

	d.trustInCodex(t)
	expect("once it is trusted", pull[1:], "wake codex --as ann --db /t.db")
	expect("for another inbox", []string{"pull", "--as", "ann"}, "")
}
