package session

import (
	"strings"
	"testing"
)

// Rules: SEE-7.5
func TestAPromptIsATimersIfItHasItsTextOrComesAtItsTime(t *testing.T) {
	const now = 1000
	long := strings.Repeat("Check it. ", 200)
	known := Timers{}.With(" Check the deploy.\n", now).With(long[:1000]+"… [+1000 chars]", now)
	for name, c := range map[string]struct {
		timers Timers
		prompt string
		want   bool
	}{
		"no timer":                         {Timers{}, "Migrate it.", false},
		"its text":                         {known, "Check the deploy.", true},
		"a text that the host has cut":     {known, long, true},
		"another text":                     {known, "Migrate it.", false},
		"an unknown text is due":           {known.With("", now).With("", now+1), "Migrate it.", true},
		"it is not due yet":                {known.With("", now+1), "Migrate it.", false},
		"the record of an earlier release": {Timers{AreSet: true}, "Migrate it.", true},
	} {
		if got := c.timers.MaySubmit(c.prompt, now); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// Rules: SEE-7.5
func TestTimersAreEqualIfAllTheirFieldsAre(t *testing.T) {
	all := []Timers{{}, {AreSet: true}, Timers{}.With("", 1), Timers{}.With("a", 1), Timers{}.With("b", 1)}
	for i, a := range all {
		for j, b := range all {
			if a.Equal(b) != (i == j) {
				t.Errorf("%+v equals %+v: %t", a, b, i != j)
			}
		}
	}
}
