package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rules: SEE-3.4
func TestTheOnlyCallWithoutAResultIsThePendingCommand(t *testing.T) {
	claudeCall := func(id string) string {
		return `{"type":"assistant","message":{"content":[{"type":"tool_use","id":"` + id + `","name":"Bash","input":{"command":"rm ` + id + `"}}]}}`
	}
	const claudeResult = `{"type":"user","message":{"content":[{"type":"tool_result","tool_use_id":"a","content":"done"}]}}`
	const codexCall = `{"payload":{"type":"function_call","call_id":"a","arguments":"{\"cmd\":\"git push\"}"}}`
	for _, c := range []struct {
		host  Host
		lines []string
		want  string
	}{
		{ClaudeCode(), []string{`{"message":{"content":"hello"}}`, claudeCall("a")}, "rm a"},
		{ClaudeCode(), []string{claudeCall("a"), claudeResult}, ""},
		{ClaudeCode(), []string{claudeCall("a"), claudeCall("b")}, ""},
		{ClaudeCode(), []string{claudeCall("a"), claudeCall("b"), claudeResult, "{cut"}, "rm b"},
		{Codex(), []string{codexCall}, "git push"},
		{Codex(), []string{codexCall, `{"payload":{"type":"function_call_output","call_id":"a"}}`}, ""},
	} {
		transcript := filepath.Join(t.TempDir(), "transcript")
		if err := os.WriteFile(transcript, []byte(strings.Join(c.lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := c.host.PendingCall(transcript).Command; got != c.want {
			t.Errorf("%s: got %q, want %q", c.lines, got, c.want)
		}
	}
}
