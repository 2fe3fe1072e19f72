//go:build unix

package main_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/isolated"
	"github.com/tundish-go/tundish/internal/test/short"
)

// evening is a session of Claude Code that has just pushed a commit, whose build runs. The test plays
// GitHub and the host. Notifications are appended to the file "notified".
type evening struct {
	*testing.T
	guide    guide
	github   *githubtest.Server
	job      *githubtest.Job
	host     *exec.Cmd
	sessions *session.Registry
}

func newEvening(t *testing.T, b build) *evening {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	e := &evening{T: t, guide: newGuide(t, b), github: githubtest.New(nil), host: exec.CommandContext(t.Context(), "sleep", "600")}
	repo := e.github.Repo("me/app")
	server := httptest.NewServer(e.github)
	t.Cleanup(server.Close)
	folder := e.guide.folder
	home := filepath.Join(folder, "home")
	config := "format: 1\ndatabase: t.db\nwatch: {every: 1s, hosts: {github.com: {api: '" + server.URL + "'}}}\n"
	if os.WriteFile(filepath.Join(folder, "c.yml"), []byte(config), 0o600) != nil || e.host.Start() != nil {
		t.Fatal("cannot write the configuration, or start sleep")
	}
	e.sessions = session.Open(home, filepath.Join(folder, "t.db"), false)
	e.guide.env = append(e.guide.env, "GH_TOKEN="+githubtest.Token)
	e.run(`mkdir -p "$HOME/.claude" "$HOME/.config/tundish"; git init -qb fix; git remote add origin git@github.com:me/app.git
		git init -q --bare server/me/app.git; tundish init --github --wake --yes
		printf 'format: 1\nnotify: {command: [sh, -c, "cat >>%s/notified"]}\n' "$PWD" >"$HOME/.config/tundish/config.yml"`)

	e.hook(`"hook_event_name":"SessionStart"`)
	e.hook(`"hook_event_name":"UserPromptSubmit"`)
	e.run("git -c user.name=me -c user.email=me@example.com commit -q --allow-empty -m fix")
	repo.Reset("fix", strings.TrimSpace(e.run("git rev-parse HEAD")), githubtest.Login)
	e.job = repo.Run("fix", "CI", "test").Job("test")
	e.await("the poller and the notifier run", func() bool {
		e.hook(`"hook_event_name":"UserPromptSubmit"`) // if git was too slow for one hook, a later one finds the branch
		return e.sessions.PollerPID() != 0 && e.sessions.Notifier().Runs()
	})

	// A script pushes, so no hook sees a command of git.
	e.run("git -c url.$PWD/server/.insteadOf=git@github.com: push -q origin fix")
	e.hook(`"hook_event_name":"Stop"`)
	return e
}

func (e *evening) run(script string) string {
	e.Helper()
	return e.guide.must(e.T, "sh", "-ec", script)
}

func (e *evening) hook(input string) {
	e.Helper()
	line := startLine(e.T, filepath.Join(e.guide.folder, "home", ".claude", "settings.json"), false)
	e.run("export " + isolated.PatientHooks + " CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_CODE_SESSION_ID=one CLAUDE_PID=" + strconv.Itoa(e.host.Process.Pid) +
		fmt.Sprintf(`; echo '{"session_id":"one","cwd":%q,%s}' | %s`, e.guide.folder, input, line))
}

// quit kills the host, so that no hook reports its end. It waits until the poller has noticed that.
func (e *evening) quit() {
	e.Helper()
	_, _ = e.host.Process.Kill(), e.host.Wait()
	e.await("the push is watched without its session", func() bool { return e.sessions.Records.ClosedPushes().AnyWatching() })
}

func (e *evening) await(what string, holds func() bool) {
	e.Helper()
	if !holdsWithinAMinute(holds) {
		e.Fatalf("it never happened that %s; status says:\n%s", what, e.run("tundish status --all 2>&1"))
	}
}

// holdsWithinAMinute waits for a condition that other processes bring about.
func holdsWithinAMinute(holds func() bool) bool {
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(50 * time.Millisecond) { // they give no notice
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

func (e *evening) awaitEnd() {
	e.Helper()
	e.await("the poller and the notifier end", func() bool { return e.sessions.PollerPID() == 0 && !e.sessions.Notifier().Runs() })
}

func (e *evening) notified() string {
	text, _ := os.ReadFile(filepath.Join(e.guide.folder, "notified")) // without the file nobody was
	return string(text)
}

// Rules: WATCH-14.1, WATCH-14.3, NOTIFY-3.1, SES-8.12
func TestAFailureAfterQuittingNotifiesOnceAndSaysHowToResume(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		e := newEvening(t, b)
		e.quit()
		e.job.Fail("Run tests", "--- FAIL: TestLogin")
		e.awaitEnd()
		if got := e.notified(); strings.Count(got, "tundish: ") != 1 || !strings.Contains(got, "checks have failed on fix of me/app (CI / test)") {
			t.Errorf("the notifications are %q", got)
		}
		if status := e.run("tundish status 2>&1"); !strings.Contains(status, "&& claude --resume one") {
			t.Errorf("status says:\n%s", status)
		}
		if agents := e.run("tundish agents 2>&1"); !strings.Contains(agents, "checks have failed on fix of me/app") {
			t.Errorf("agents says:\n%s", agents)
		}

		// The user fixes the build without the agent.
		e.github.Repo("me/app").Push("fix", githubtest.Login)
		e.github.Repo("me/app").Run("fix", "CI", "test").Job("test").Pass()
		if status := e.run("tundish watch --once >/dev/null; tundish status 2>&1; tundish agents 2>&1"); strings.Contains(status, "fix of me/app") {
			t.Errorf("after a pass, status says:\n%s", status)
		}
	})
}

// Rules: WATCH-14.3, WATCH-14.9
func TestOnePollAfterAShutdownSeesThePushOfAnEndedSession(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	e := newEvening(t, builds[0])
	e.await("the poller has found the push", func() bool { return strings.Contains(e.run("tundish agents"), "pushed=fix") })
	if poller := e.sessions.PollerPID(); poller <= 0 || syscall.Kill(poller, syscall.SIGKILL) != nil {
		t.Fatalf("cannot kill the poller, process %d", poller)
	}
	e.await("the poller has ended", func() bool { return e.sessions.PollerPID() == 0 })
	_, _ = e.host.Process.Kill(), e.host.Wait()
	e.job.Fail("Run tests", "--- FAIL: TestLogin")

	// In the session's own folder, watch would poll the branch in any case.
	if status := e.run("cd /; tundish watch --once; tundish status 2>&1"); !strings.Contains(status, "&& claude --resume one") {
		t.Errorf("status says:\n%s", status)
	}
	e.awaitEnd()
}

// Rules: WATCH-14.1, WATCH-14.4
func TestTheWatchAfterQuittingEndsWithoutAWord(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*evening){
		"pass":    func(e *evening) { e.job.Pass() },
		"remove":  func(e *evening) { e.run("tundish init --remove --yes") },
		"off":     func(e *evening) { e.run("tundish init --github=false --yes") },
		"deleted": func(e *evening) { e.run("rm -r t.db*") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachDriver(t, func(t *testing.T, b build) {
				t.Parallel()
				e := newEvening(t, b)
				e.quit()
				end(e)
				e.awaitEnd()
				if got := e.notified(); got != "" {
					t.Errorf("the notifications are %q", got)
				}
				if _, err := os.Stat(filepath.Join(e.guide.folder, "t.db")); name == "deleted" && err == nil {
					t.Error("the inbox was created again")
				}
			})
		})
	}
}

// Rules: SEE-4.3
func TestARefusedLoginNotifiesOnceAndFailsDoctor(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	eachDriver(t, func(t *testing.T, b build) {
		t.Parallel()
		const refused = "GitHub refuses the login"
		e := newEvening(t, b)
		e.github.SetToken("another")
		e.await("the refusal is notified", func() bool { return strings.Contains(e.notified(), refused) })
		for _, command := range []string{"tundish status 2>&1", "! tundish doctor"} {
			if text := e.run(command); strings.Count(text, refused) != 1 || !strings.Contains(text, "gh auth login") {
				t.Errorf("%s says:\n%s", command, text)
			}
		}

		e.github.SetToken(githubtest.Token)
		e.await("the entry goes away", func() bool { return !strings.Contains(e.run("tundish status 2>&1"), refused) })
		if got := e.notified(); strings.Count(got, refused) != 1 {
			t.Errorf("the notifications are %q", got)
		}
		e.quit()
		e.job.Pass()
		e.awaitEnd()
	})
}
