package inbox

import "testing"

// Rules: SUB-6.1
func TestIncludesFindsRulesThatCoverOthers(t *testing.T) {
	wide := DefaultRules("github")
	wide.Filter = ".payload.ok | not"
	change := func(edit func(*Rules)) Rules {
		changed := wide
		edit(&changed)
		return changed
	}
	for name, c := range map[string]struct {
		other Rules
		want  bool
	}{
		"the same":        {wide, true},
		"another start":   {change(func(r *Rules) { r.Start = StartNew }), true},
		"fewer items":     {change(func(r *Rules) { r.Filter = "(" + r.Filter + ") and (.key == \"a\")" }), true},
		"a longer filter": {change(func(r *Rules) { r.Filter += " | not" }), false},
		"another queue":   {change(func(r *Rules) { r.Queue = "gitlab" }), false},
		"another text":    {change(func(r *Rules) { r.Template = ".id" }), false},
		"a digest":        {change(func(r *Rules) { r.Select, r.Limit = Latest, 5 }), false},
	} {
		if got := wide.Includes(c.other); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
