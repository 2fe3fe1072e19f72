package host

import (
	"os"
	"path/filepath"
	"testing"
)

// Rules: WORK-7.2
func TestOnlyACertainConversationIsNamed(t *testing.T) {
	const (
		id, other = "5a912bb4-ba1f-47e2-bc84-b061e3b92684", "01a2d20e-cd75-7310-9d9e-0b82d18ef95b"
		project   = ".claude/projects/-srv-my-caf-/"
		rollout   = ".codex/sessions/2027/01/01/rollout-2027-01-01T16-21-55-" + id + ".jsonl"
		ofJob     = "{\"type\":\"queue-operation\"}\n" + `{"type":"user","entrypoint":"sdk-cli","message":{"content":"Do this job:\nFix it.\n"}}`
		ofOther   = `{"type":"user","entrypoint":"sdk-cli","message":{"content":"Hello"}}`
		typed     = `{"type":"user","entrypoint":"cli","message":{"content":"Fix it."}}`
	)
	type files = map[string]string
	for name, c := range map[string]struct {
		saved      files
		line, want string
	}{
		"a new transcript":    {files{project + id + ".jsonl": ofJob}, "", "claude --resume " + id},
		"two new transcripts": {files{project + id + ".jsonl": ofJob, project + other + ".jsonl": typed}, "", ""},
		"the user's own":      {files{project + id + ".jsonl": typed}, "", ""},
		"another prompt's":    {files{project + id + ".jsonl": ofOther}, "", ""},
		"a strange name":      {files{project + "$(reboot).jsonl": ofJob}, "", ""},
		"a printed id":        {files{rollout: ""}, "session id: " + id, "codex resume " + id},
		"an id in JSON":       {files{rollout: ""}, `{"type":"thread.started","thread_id":"` + id + `"}`, "codex resume " + id},
		"an unsaved thread":   {nil, "session id: " + id, ""},
	} {
		home := t.TempDir()
		save := func(all files) {
			for path, text := range all {
				os.MkdirAll(filepath.Dir(filepath.Join(home, path)), 0o700)
				os.WriteFile(filepath.Join(home, path), []byte(text), 0o600)
			}
		}
		save(files{project + "earlier.jsonl": ofJob})
		find := HeadlessRun{Folder: "/srv/my café", Input: "Fix it.", Home: home, Getenv: func(string) string { return "" }}.WatchConversations()
		save(c.saved)
		if got := find([]string{c.line}).ResumeCommand(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
