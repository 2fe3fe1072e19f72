//go:build unix

package main_test

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/test/gitlabtest"
)

// Rules: WATCH-18.1, WATCH-18.3, WATCH-18.4, WATCH-18.5
func TestASessionLearnsHowItsServerIsWatchedAndThenHearsOfIt(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	gitlab := gitlabtest.New()
	gitlab.Push("fix")
	gitlab.Open("fix")
	gitlab.Pipeline("fix", "failed", gitlabtest.Job{Name: "test", Status: "failed", Reason: "script_failure", Output: "FAIL: TestLogin"})
	server := httptest.NewServer(gitlab)
	t.Cleanup(server.Close)

	g := newGuide(t, builds[0])
	g.env = append(g.env, "GITLAB_HOST=127.0.0.1", "GITLAB_TOKEN="+gitlabtest.Token)
	if err := os.WriteFile(filepath.Join(g.folder, "c.yml"), []byte("format: 1\ndatabase: t.db\nwatch: {every: 1s}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	g.must(t, "sh", "-ec", `mkdir -p "$HOME/.claude" shop; GH_PATH=false tundish init --watch --yes`)
	sessions := session.Open(filepath.Join(g.folder, "home"), filepath.Join(g.folder, "t.db"), false)
	agent := &namesake{T: t, guide: g, folder: "shop", remote: "127.0.0.1"}
	t.Cleanup(func() { agent.await("the poller ends", func() bool { return sessions.PollerPID() == 0 }) })
	has := func(text string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("%q is missing in:\n%s", part, text)
			}
		}
	}

	agent.start()
	agent.run("git remote set-url origin git@127.0.0.1:" + gitlabtest.Project + ".git")
	has(agent.awaitMail("tundish does not watch 127.0.0.1"), "init --gitlab 127.0.0.1", "init --gitea 127.0.0.1")
	if again := agent.hook("UserPromptSubmit") + agent.hook("Stop"); again != "" {
		t.Errorf("the session is told again: %s", again)
	}
	has(agent.run("tundish doctor || true"), "because 127.0.0.1 is not watched")

	firstPoller := sessions.PollerPID()
	agent.run("tundish init --yes --gitlab " + server.URL)
	agent.await("the new poller reads the server, without a hook", func() bool {
		return strings.Contains(agent.run("tundish status --all --json"), `"pull_url":"`+server.URL+"/"+gitlabtest.Project+`/-/merge_requests/7"`)
	})
	if sessions.PollerPID() == firstPoller {
		t.Error("the poller is the same")
	}
	has(agent.run("tundish doctor || true"), "ok      login: tundish watch reads 127.0.0.1")

	agent.quit()
	agent.await("the poller ends", func() bool { return sessions.PollerPID() == 0 })
	has(agent.run("tundish doctor || true"), "ok      login: 127.0.0.1 accepts the token of me")
	has(agent.run("GITLAB_TOKEN=expired tundish doctor || true"), "wrong   login: 127.0.0.1 refuses the token: 401 Unauthorized; put a valid one in GITLAB_TOKEN")
	server.Close()
	has(agent.run("tundish doctor || true"), "unknown login: 127.0.0.1 does not answer")
}
