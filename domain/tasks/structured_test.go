package tasks

import "testing"

// Rules: TASK-1.5
func TestOnlyAJSONDocumentOfSeveralLinesNeedsSplitting(t *testing.T) {
	for content, want := range map[string]string{
		"[\n1,\n2]":        ".[]",
		"\uFEFF[\r1]":      ".[]",
		"{\n\"a\": 1}":     ".",
		"{\n\"a b\": [1]}": `.["a b"][]`,
		"{\n\"a\": [], \"stories\": [1, 2], \"tags\": [1], \"title\": \"The shop\"}": ".stories[]",

		"[1, 2]\n": "",
		"{}\n{}":   "",
		"a\nb":     "",
	} {
		if got, isDocument := SplitJSONFilter([]byte(content)); got != want || isDocument != (want != "") {
			t.Errorf("%q: got %q and %t, want %q", content, got, isDocument, want)
		}
	}
}

// Rules: TASK-1.5
func TestOtherStructuredFilesAreRecognized(t *testing.T) {
	for _, c := range []struct {
		name, content string
		want          bool
	}{
		{"plan.ORG", "* TODO a\n* DONE b", true},
		{"plan", "tasks:\n  - a", true},
		{"plan.yml", "a", false},
		{"plan.txt", "  a\n   b", false},
		{"plan.org", "* Cart\n  - [ ] a", false},
	} {
		if list, err := Parse(c.name, []byte(c.content)); err != nil || list.LooksStructured != c.want {
			t.Errorf("%+v: got %t (%v)", c, list.LooksStructured, err)
		}
	}
}
