package agentcmd

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// Rules: SES-1.2
func TestRecommendationFitsASmallTerminal(t *testing.T) {
	everything := setup.Questions{Hosts: settings.All(), KeepsAwake: true}
	for f := range setup.Instructions + 1 {
		everything.Open = append(everything.Open, f)
	}
	lines := strings.Split(recommendation(everything), "\n") // the last one is for the question
	if len(lines) > 23 {                                     // the command itself takes a line
		t.Errorf("it has %d lines", len(lines))
	}
	for _, line := range lines {
		if len(line) >= 80 {
			t.Errorf("this line is too long: %s", line)
		}
	}
}
