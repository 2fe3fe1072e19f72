package host

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Rules: SEE-3.2
func TestAPromptOfCodexLastsUntilAToolReturnsOrTheTurnEnds(t *testing.T) {
	asked, path := time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC), filepath.Join(t.TempDir(), "rollout.jsonl")
	line := func(at, kind string) string {
		return `{"timestamp":"2026-12-17T` + at + `Z","payload":{"type":"` + kind + `"}}` + "\n"
	}
	before := line("11:00:00.000", "task_started") + line("11:59:59.900", "function_call_output") + line("11:59:59.950", "function_call")
	for kind, want := range map[string]bool{"token_count": true, "function_call_output": false, "custom_tool_call_output": false, "turn_aborted": false, "task_complete": false} {
		if err := os.WriteFile(path, []byte(before+line("12:00:00.100", kind)), 0o600); err != nil {
			t.Fatal(err)
		}
		if codexStillAsks(path, asked) != want {
			t.Errorf("after %s, it still asks: %t", kind, !want)
		}
	}
}
