package humanize

import (
	"strings"
	"testing"
)

func TestEndingStartsAtABoundary(t *testing.T) {
	for text, want := range map[string]string{
		" Done.\n":                               "Done.",
		"The tests pass now.\nShall I go on?":    "… Shall I go on?",
		"It is all done, I think. Keep the id?":  "… Keep the id?",
		"I have moved all of the handlers. Yes?": "… the handlers. Yes?",
		strings.Repeat("語", 30):                  "…" + strings.Repeat("語", 6),
		"a" + strings.Repeat("\n", 9) + "b":      "… b",
	} {
		if got := Ending(text, 20); got != want {
			t.Errorf("the ending of %q is %q, want %q", text, got, want)
		}
	}
}
