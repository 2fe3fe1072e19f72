package agentcmd

import (
	"fmt"
	"strings"
	"testing"
)

// What prime prints takes little of an agent's context.
func TestPrimeIsShort(t *testing.T) {
	if len(primeText) > 700 {
		t.Errorf("prime prints %d bytes", len(primeText))
	}
}

// Rules: MSG-7.2
func TestListOfOtherAgentsIsBounded(t *testing.T) {
	for _, count := range []int{0, 1, 2, 50, 1000} {
		names := make([]string, count)
		for i := range names {
			names[i] = fmt.Sprintf("agent-%d", i)
		}
		for _, room := range []int{100, 1000} {
			got := otherAgentsText(names, room)
			if len(got) > room || !strings.HasSuffix(got, "\n") || count > 1 && !strings.Contains(got, "agent-0, agent-1") {
				t.Errorf("%d agents in %d bytes: %q", count, room, got)
			}
			if whole := strings.Count(got, "agent-") == count; whole == strings.Contains(got, " more, which tundish agents lists") {
				t.Errorf("%d agents: %q", count, got)
			}
		}
	}
}
