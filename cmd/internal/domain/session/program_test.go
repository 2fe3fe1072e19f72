package session

import "testing"

// Rules: SES-20.2
func TestOnlyANewerProgramReplacesAnother(t *testing.T) {
	for name, c := range map[string]struct {
		first, second Program
		replaces      bool
	}{
		"a release that left no record": {Program{"0.2.0", 0}, Program{}, true},
		"a higher release":              {Program{"0.3.0", 0}, Program{"0.2.9", 0}, true},
		"numbers are not text":          {Program{"0.10.0", 0}, Program{"0.9.0", 0}, true},
		"a late fix of an old release":  {Program{"0.4.0", 100}, Program{"0.3.1", 200}, true},
		"a later commit":                {Program{"0.3.0", 200}, Program{"0.3.0", 100}, true},
		"a release after its candidate": {Program{"0.3.0", 200}, Program{"0.3.0-rc1", 100}, true},
		"the same program":              {Program{"0.3.0", 100}, Program{"0.3.0", 100}, false},
		"a commit that is unknown":      {Program{"0.3.0", 100}, Program{"0.3.0", 0}, false},
	} {
		if got := c.first.Replaces(c.second); got != c.replaces {
			t.Errorf("%s: %v replaces %v is %t", name, c.first, c.second, got)
		}
		if c.second.Replaces(c.first) {
			t.Errorf("%s: %v replaces %v", name, c.second, c.first)
		}
	}
}
