package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Rules: SEE-3.2, SEE-8.1
func TestAnOpenQuestionOfCodexIsADialog(t *testing.T) {
	const (
		started  = `{"timestamp":"2026-12-30T10:00:00Z","payload":{"type":"task_started"}}`
		question = `{"payload":{"type":"function_call","name":"request_user_input","call_id":"a","arguments":"{\"questions\":[{\"question\":\"Why?\"}]}"}}`
		answer   = `{"payload":{"type":"function_call_output","call_id":"a"}}`
		search   = `{"payload":{"type":"function_call","name":"exec_command","call_id":"b","arguments":"{\"cmd\":\"grep request_user_input\"}"}}`
	)
	transcript := filepath.Join(t.TempDir(), "rollout.jsonl")
	for name, c := range map[string]struct {
		lines []string
		want  string
	}{
		"it is open":              {[]string{started, question}, "question"},
		"it is answered":          {[]string{started, question, answer}, ""},
		"the user has left it":    {[]string{started, question, `{"payload":{"type":"turn_aborted"}}`}, ""},
		"and begun another turn":  {[]string{started, question, started}, ""},
		"a command only names it": {[]string{started, search}, ""},
	} {
		if err := os.WriteFile(transcript, []byte(strings.Join(c.lines, "\n")+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, dialog := codexActivity(transcript, time.Now().Add(time.Hour)); dialog != c.want {
			t.Errorf("%s: the dialog is %q", name, dialog)
		}
		if asked := Codex().PendingCall(transcript).Questions; c.want != "" && asked != "Why?\n" {
			t.Errorf("%s: it asks %q", name, asked)
		}
		if began := codexTurnBegan(transcript); began.Hour() != 10 {
			t.Errorf("%s: the turn began at %v", name, began)
		}
	}
}
