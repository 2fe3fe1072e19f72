package settings

import (
	"strings"
	"testing"
)

// Rules: SES-6.3
func TestProjectHookOverridesTheUsersHook(t *testing.T) {
	const pull, wake = "pull --due --auto --hook claude-code", "wake claude-code --auto"
	for _, c := range []struct {
		name, role, program, args string
		want                      bool
	}{
		{"another role", "ann", "", pull, true},
		{"its waiter", "ann", "", wake, true},
		{"the project's own", "ann", "", "pull --due --as ann --hook claude-code", false},
		{"neither", "ann", "", "pull --due --as bob --hook claude-code", false},
		{"the same line", "", "", pull, false},
		{"the waiter of the same line", "", "", wake, false},
		{"a program that is gone", "ann", "/gone", pull, false},
	} {
		d := newDesk(t, "claude-code")
		binary, args := program(t, d), strings.Fields(c.args)
		applied(t, func() (*Change, error) { return d.waking().plan(d.place, d.host.Command(binary, "")) })
		if d.host.Overridden(d.place, args) || d.host.ServedSubscriber(d.place) != "claude-code" {
			t.Errorf("%s: the user's hook alone does not serve", c.name)
		}
		d.place.Project = true
		applied(t, func() (*Change, error) { return d.plan(d.place, d.host.Command(c.program+binary, c.role)) })
		if got := d.host.Overridden(d.place, args); got != c.want {
			t.Errorf("%s: overridden is %t", c.name, got)
		}
		applied(t, func() (*Change, error) {
			return d.plan(d.place, d.host.Command(binary, "ann", "--db", "/other.db"))
		})
		if d.host.Overridden(d.place, args) {
			t.Errorf("%s: a hook for another inbox overrides it", c.name)
		}
	}
}

// Rules: SES-1.6
func TestEarlierHooksPassWithANote(t *testing.T) {
	d := newDesk(t, "claude-code")
	earlier := d.waking()
	earlier.host.wakeEvents = []string{"SessionStart", "Stop"}
	earlier.host = earlier.host.withJSONHooks(d.host.hookFile.editor.(jsonHooks))
	applied(t, func() (*Change, error) { return earlier.plan(d.place, d.host.Command(program(t, d), "ann")) })
	if r := d.check(d.place, ""); !r.Delivers || !r.Wakes || !strings.Contains(says(r, Note), "UserPromptSubmit and StopFailure") {
		t.Errorf("the report is %+v", r)
	}
	d.remove(t)
	d.same(t, nil)
}
