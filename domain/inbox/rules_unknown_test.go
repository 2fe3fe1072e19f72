package inbox

import (
	"strings"
	"testing"
)

// Rules: PULL-10.13
func TestUnknownRulesSurviveTheTextThatAStoreReports(t *testing.T) {
	valid := DefaultRules("q").JSON()
	for stored, want := range map[string]UnknownRulesError{
		valid:           {},
		`{"queue":7}`:   {},
		`{"queue":"q"}`: {},
		`{"queue":"q","rate":{"per":1},"colour":"red"}`:             {Settings: `"colour", "rate"`},
		strings.Replace(valid, "since_last_read", "best", 1):        {Choice: `select "best"`},
		strings.Replace(valid, "on_read", "never", 1):               {Choice: `consume "never"`},
		strings.Replace(valid, `"share":"all"`, `"share":"few"`, 1): {Choice: `share "few"`},
		strings.Replace(valid, `"start":"all"`, `"start":"mid"`, 1): {Choice: `start "mid"`},
	} {
		parsed, err := ParseRules(stored)
		if _, broken := RulesFor("q", parsed, err); UnknownRulesIn(broken) != want {
			t.Errorf("%s: got %#v, want %#v", broken, UnknownRulesIn(broken), want)
		}
	}
}
