//go:build unix

package main_test

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/isolated"
)

// The guide to builds has the command. The test plays GitHub, and Claude Code, which runs the hooks.
// Rules: WATCH-1.1, WATCH-1.2, WATCH-1.3, WEB-1.3
func TestSessionsRunThePoller(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		check := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(err)
			}
		}
		g, github := newGuide(t, b), githubtest.New(nil)
		repo := github.Repo("me/app")
		server := httptest.NewServer(github)
		defer server.Close()
		config := "format: 1\ndatabase: t.db\nwatch: {every: 1s, hosts: {github.com: {api: '" + server.URL + "'}}}\n"
		check(os.WriteFile(filepath.Join(g.folder, "c.yml"), []byte(config), 0o600))
		guidePage, err := os.ReadFile("../../docs/guides/ci.md")
		check(err)
		g.env = append(g.env, "GH_TOKEN="+githubtest.Token)
		g.must(t, "sh", "-ec", `mkdir "$HOME/.claude"; git init -qb fix/login; git remote add origin git@github.com:me/app.git; `+
			regexp.MustCompile(`(?m)^tundish init claude-code --watch.*`).FindString(string(guidePage)))

		host := exec.CommandContext(t.Context(), "sleep", "600")
		check(host.Start())
		g.env = append(g.env, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID="+strconv.Itoa(host.Process.Pid), "CLAUDE_CODE_SESSION_ID=one", isolated.PatientHooks)
		home := filepath.Join(g.folder, "home")
		settings, sessions := filepath.Join(home, ".claude", "settings.json"), session.Open(home, filepath.Join(g.folder, "t.db"), false)
		g.must(t, "sh", "-c", `echo '{"session_id":"one","hook_event_name":"SessionStart"}' | `+startLine(t, settings, false))
		first := pollerAfter(t, sessions, 0)
		if text := g.must(t, "sh", "-c", "tundish doctor || true"); !strings.Contains(text, "tundish watch runs") {
			t.Errorf("doctor says:\n%s", text)
		}

		check(syscall.Kill(first, syscall.SIGKILL))
		pollerAfter(t, sessions, first)
		idle := exec.CommandContext(t.Context(), "sh", "-c", startLine(t, settings, true))
		idle.Dir, idle.Env = g.folder, g.env
		hook, second := startWaiter(t, idle), pollerAfter(t, sessions, 0)
		repo.Push("fix/login", githubtest.Login)
		repo.Run("fix/login", "CI", "test").Job("test").Fail("go test", "--- FAIL: TestLogin")
		if hook.end(t, 2); !strings.Contains(hook.text.String(), "--- FAIL: TestLogin") {
			t.Errorf("the agent reads %q", hook.text.String())
		}
		if !sessions.PollerIsHere() {
			t.Error("the poller seems to be in another container, so each session would look for its own pushes")
		}

		web := exec.CommandContext(t.Context(), "sh", "-c", "exec tundish web --as ann --listen 127.0.0.1:0")
		web.Dir, web.Env = g.folder, g.env
		page, shown := visitCommand(t, web), regexp.MustCompile(`(?s)<h3>me/app<.*on fix/login.*checks failed`)
		for end := time.Now().Add(time.Minute); !shown.MatchString(page.text("GET /")); { // its first reading may be slow
			if time.Now().After(end) {
				t.Fatalf("the page shows\n%s", page.text("GET /"))
			}
		}

		start := `echo '{"session_id":"one","hook_event_name":"SessionStart"}' | ` + startLine(t, settings, false)
		g.must(t, "sh", "-c", "tundish init --remove --yes")
		if left := pollerAfter(t, sessions, second); left != 0 {
			t.Errorf("process %d polls after init --remove", left)
		}
		g.must(t, "sh", "-c", start)
		third := pollerAfter(t, sessions, 0)

		check(host.Process.Kill())
		_ = host.Wait()
		if left := pollerAfter(t, sessions, third); left != 0 {
			t.Errorf("process %d still polls", left)
		}
	})
}

// pollerAfter waits until the poller is another process, and returns that. 0 stands for none.
func pollerAfter(t *testing.T, sessions *session.Registry, before int) int {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) { // a lock gives no notice
		if now := sessions.PollerPID(); now != before {
			return now
		}
	}
	t.Fatalf("the poller is still process %d: %s", before, sessions.PollerError())
	return 0
}
