package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: SEE-3.5
func TestAPermissionPromptNamesItsProgramButNoArgument(t *testing.T) {
	for line, want := range map[string]string{
		"git push https://SECRET@example.com":   "Bash: git",
		"  /usr/bin/curl -u SECRET":             "Bash: curl",
		"TOKEN=SECRET A='x SECRET' ./deploy.sh": "Bash: deploy.sh",
		`TOKEN="a SECRET b" make`:               "Bash: make",
		"cd 'my app' && npm test":               "Bash: npm",
		"ls|wc":                                 "Bash: ls",
		"TOKEN=$(echo SECRET more) make":        "Bash",
		`TOKEN=a\ SECRET make`:                  "Bash",
		`TOKEN="a\" SECRET b" make`:             "Bash",
		"TOKEN=SECRET":                          "Bash",
		"https://SECRET@example.com":            "Bash",
		"# SECRET\nls":                          "Bash",
		"":                                      "Bash",
	} {
		call := `{"message":{"content":[{"type":"tool_use","id":"a","name":"Bash","input":{"command":` + domain.JSON(line) + `}}]}}`
		if got := ClaudeCode().PendingCall(transcriptOf(t, call)).Subject(); got != want {
			t.Errorf("%q is named %q, want %q", line, got, want)
		}
	}
	const call = `{"message":{"content":[{"type":"tool_use","id":"a","name":"mcp__db__run","input":{"command":"SECRET"}}]}}`
	if got := ClaudeCode().PendingCall(transcriptOf(t, call)).Subject(); got != "mcp__db__run" {
		t.Errorf("another tool is named %q", got)
	}
}

func transcriptOf(t *testing.T, lines ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "transcript.jsonl")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Rules: SEE-3.2
func TestCodexAsksNobodyInATurnThatItReviewsItself(t *testing.T) {
	path := transcriptOf(t,
		`{"type":"turn_context","payload":{"turn_id":"one","approvals_reviewer":"auto_review"}}`,
		`{"type":"turn_context","payload":{"turn_id":"two","approvals_reviewer":"user"}}`)
	for turn, want := range map[string]bool{"one": true, "two": false, "unknown": false} {
		if got := codexReviewsItself(Input{Transcript: path, Turn: turn}); got != want {
			t.Errorf("turn %s: got %t", turn, got)
		}
	}
}

// Rules: WAKE-3.3
func TestAWakeUpShowsTheUserTheFirstLineOfItsMail(t *testing.T) {
	for mail, want := range map[string]string{
		Lead("a", nil) + "[github-watch#1] me/app: CI failed.\nLog: x\n":                   "me/app: CI failed.",
		MessageLead("a") + "[mail:a#2] from ann; to answer: tundish reply 2 '…'\nHi.\nBye": "from ann: Hi.",
		"Some words before it.\n" + Lead("a", nil) + "[builds] 1 new\n[builds#3] red\n":    "red",
		Lead("a", nil) + "own template":                                                    "own template",
		Lead("a", nil) + strings.Repeat("é", 200):                                          strings.Repeat("é", 100) + "…",
		leadStart:                   "",
		"a background task is done": "",
	} {
		prompt := "<task-notification>\n</task-notification>\n" + WakePrefix + " " + mail
		if in := Read(strings.NewReader(`{"prompt":` + domain.JSON(prompt) + `}`)); append(in.WakeMail, Headline{})[0].Text != want {
			t.Errorf("%q is shown as %+v, want %q", mail, in.WakeMail, want)
		}
	}

	event := Event{Name: "E", Form: Envelope, UserLine: "red"}
	if got := string(event.Wrap("")) + string(event.Wrap("more")); got != `{"systemMessage":"red"}`+"\n"+
		`{"systemMessage":"red","hookSpecificOutput":{"hookEventName":"E","additionalContext":"more"}}`+"\n" {
		t.Errorf("the hook prints %s", got)
	}
}
