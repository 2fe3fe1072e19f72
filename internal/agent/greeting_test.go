package agent

import (
	"strings"
	"testing"
)

// Rules: SES-5.3
func TestGreetingNamesTheUserAndTellsOfBuildsOnlyIfTheyCome(t *testing.T) {
	for _, name := range []string{"claude-code", "codex"} {
		h, _ := Find(name)
		for _, watched := range []bool{false, true} {
			text := h.Greet(Greeting{Name: "shop-backend.claude", Person: "annabel", Program: "tundish", Watched: watched})
			if !strings.Contains(text, "Your user is annabel.") || !strings.Contains(text, "tundish agents") ||
				strings.Contains(text, "builds") != watched || strings.Contains(text, "tundish ci") != watched {
				t.Errorf("the greeting of %s is %q", name, text)
			}
		}
	}
}
