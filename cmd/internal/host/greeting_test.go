package host

import (
	"strings"
	"testing"
	"time"
)

// Rules: SES-5.3
func TestGreetingNamesTheUserAndTellsOfBuildsOnlyIfTheyCome(t *testing.T) {
	for _, name := range []string{"claude-code", "codex"} {
		h, _ := Find(name)
		for _, watched := range []bool{false, true} {
			text := h.Greet(Greeting{Name: "shop-backend.claude", Person: "annabel", Program: "tundish", Watched: watched})
			if !strings.Contains(text, "Your user is annabel.") || !strings.Contains(text, "tundish agents") || !strings.Contains(text, "--delay 20m") ||
				strings.Contains(text, "builds") != watched || strings.Contains(text, "tundish ci") != watched {
				t.Errorf("the greeting of %s is %q", name, text)
			}
		}
	}
}

// Rules: SES-5.3
func TestGreetingSuggestsAWaitThatNoHostCutsShort(t *testing.T) {
	const shortestLimit = 2 * time.Minute // of Claude Code and opencode
	for _, name := range Names() {
		h, _ := Find(name)
		_, rest, _ := strings.Cut(h.Greet(Greeting{Name: "app.claude", Program: "tundish"}), "--wait ")
		word, _, _ := strings.Cut(rest, " ")
		if wait, err := time.ParseDuration(word); err != nil || wait >= shortestLimit {
			t.Errorf("%s is told to wait for %q", name, word)
		}
	}
}

// Rules: HOOK-7.2
func TestGreetingKeepsTheProgramsPathIfTheFlagsDoNotFit(t *testing.T) {
	h, _ := Find("codex")
	text := h.Greet(Greeting{Name: "app.codex", Program: "/opt/bin/tundish --db /" + strings.Repeat("d", maxGreetingBytes)})
	if !strings.Contains(text, "see /opt/bin/tundish send --help") {
		t.Errorf("the greeting is %q", text)
	}
}
