package notify

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

func TestMemoriesDifferInAnyOfTheirFields(t *testing.T) {
	row := table.Of(t, Memory{}, Memory{}.Equal)
	row("equal", true, nil)
	row("a notified entry", false, func(m *Memory) { m.Notified = map[string]int64{"a": 0} })
	row("a remembered entry", false, func(m *Memory) { m.Remembered = map[string]int64{"a": 1} })
	row("a retry", false, func(m *Memory) { m.Retries = map[string]Retry{"a": {}} })
	row("the rate limit", false, func(m *Memory) { m.FullBurstAt++ })
}

func TestAFlickeringEntryIsNewAgainOnlyAfterAnHourAway(t *testing.T) {
	const first = 100_000
	type comeback struct {
		Entry
		after     int64
		isLimited bool
	}
	type outcome struct {
		notifications int
		renewed       bool
	}
	row := table.Of(t, comeback{Entry: Entry{Key: "a", Flickers: true}, after: 1}, func(c comeback) outcome {
		memory, _ := Memory{}.Next([]Entry{{Key: "a", Flickers: true}}, first)
		memory, _ = memory.Next(nil, first)
		if c.isLimited {
			memory.FullBurstAt = 2 * first
		}
		memory, sent := memory.Next([]Entry{c.Entry}, first+c.after)
		return outcome{len(sent), memory.Remembered["a"] != first}
	})
	row("back at once", outcome{}, nil)
	row("back in half an hour", outcome{renewed: true}, func(c *comeback) { c.after = flickerSeconds / 2 })
	row("back in an hour", outcome{1, true}, func(c *comeback) { c.after = flickerSeconds })
	row("back in an hour, at the rate limit", outcome{}, func(c *comeback) { c.after, c.isLimited = flickerSeconds, true })
	row("back as an ordinary entry", outcome{notifications: 1}, func(c *comeback) { c.Flickers = false })
	row("back as one that is told once", outcome{}, func(c *comeback) { c.Flickers, c.Once, c.after = false, true, flickerSeconds })
}

func TestTheNotifierStaysOnlyForItsFirstRetries(t *testing.T) {
	row := table.Of(t, Retry{Failures: quickRetries, Due: 100}, func(r Retry) bool { return Memory{Retries: map[string]Retry{"a": r}}.RetriesSoon() })
	row("a quick retry", true, nil)
	row("a later one", false, func(r *Retry) { r.Failures++ })
	row("one that has begun", false, func(r *Retry) { r.Due = 0 })
}

func TestTheWaitForARetryDoesNotOverflow(t *testing.T) {
	memory := Memory{Retries: map[string]Retry{"a": {Failures: 100}}}.AfterFailure(Notification{Entries: []Entry{{Key: "a"}}}, 0)
	if due := memory.Retries["a"].Due; due != longestRetry {
		t.Errorf("it is due after %d seconds", due)
	}
}

func TestAShellExpandsTheTextOnlyInItsScript(t *testing.T) {
	for _, command := range [][]string{{"sh", "-c", `say "$0"`, "$TUNDISH_TEXT"}, {"sh", "-e", "tell.sh", "news: $TUNDISH_TEXT"}} {
		if UnexpandedVariable(command) != "$TUNDISH_TEXT" {
			t.Errorf("%q is taken to expand it", command)
		}
	}
}

func TestOnlyAppleScriptsNotificationsComeFromScriptEditor(t *testing.T) {
	for line, want := range map[string]bool{"osascript -e display notification": true, "osascript -e beep": false, "echo display notification": false} {
		if got := UsesScriptEditor(strings.Fields(line)); got != want {
			t.Errorf("%s: got %t", line, got)
		}
	}
}

// Rules: NOTIFY-5.2
func TestTheLinkNeedsAShellAsTheTextDoes(t *testing.T) {
	for line, want := range map[string]string{"curl|-H|Click: ${TUNDISH_LINK}": "$TUNDISH_LINK", `sh|-c|curl -H "Click: $TUNDISH_LINK"`: ""} {
		if got := UnexpandedVariable(strings.Split(line, "|")); got != want {
			t.Errorf("%s: got %q", line, got)
		}
	}
}
