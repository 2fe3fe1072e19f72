package main_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// unattended is an idle session whose build runs, with its waiter, the poller and the notifier. A shell
// plays the host, and runs the hooks that init has written. Their output is appended to the file "read".
type unattended struct {
	*evening
	agentHost string
	api       string    // the address of the test server
	script    io.Writer // the standard input of the host
	notices   int       // how many of them the host has followed
}

const failedTest = "--- FAIL: TestLogin"

// newUnattended returns the scene before the session's first hook.
func newUnattended(t *testing.T, b build, agentHost string) *unattended {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	u := &unattended{evening: &evening{T: t, guide: newGuide(t, b), github: githubtest.New(nil)}, agentHost: agentHost}
	repo, server := u.github.Repo("me/app"), httptest.NewServer(u.github)
	t.Cleanup(server.Close)
	u.api = server.URL
	u.write("c.yml", "format: 1\ndatabase: t.db\nwatch: {every: 2s, hosts: {github.com: {api: '"+server.URL+"'}}}\n")
	u.write("home/.config/tundish/config.yml", "format: 1\nnotify: {command: [sh, -c, 'grep -v test.by.tundish >>"+u.path("notified")+"; true']}\n")
	u.write("wrapper/codex", "#!/bin/sh\n[ \"$1\" != queue ] || echo >>"+u.path("notices")+"\n")
	u.sessions = session.Open(u.path("home"), u.path("t.db"), false)
	u.guide.env = append(u.guide.env, "GH_TOKEN="+githubtest.Token)
	u.run(`git init -qb fix; git remote add origin git@github.com:me/app.git
		git -c user.name=me -c user.email=me@example.com commit -q --allow-empty -m fix
		tundish init ` + agentHost + ` --github --wake --yes`)
	repo.Reset("fix", strings.TrimSpace(u.run("git rev-parse HEAD")), githubtest.Login)
	u.job = repo.Run("fix", "CI", "test").Job("test")

	u.host = exec.Command("sh", "-s", "app-server")
	u.host.Args[0], u.host.Dir, u.host.Env = strings.TrimSuffix(agentHost, "-code"), u.guide.folder, u.guide.env
	u.script, _ = u.host.StdinPipe()
	u.must(u.host.Start())
	t.Cleanup(u.endAll)
	if agentHost == "claude-code" {
		fmt.Fprintln(u.script, "export CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_CODE_SESSION_ID=one CLAUDE_PID=$$")
	}
	return u
}

// begin starts the session, and waits until all three processes work.
func (u *unattended) begin() *unattended {
	u.Helper()
	u.fire("SessionStart", "", true)
	u.await("the session knows its branch", func() bool { // git may be too slow for one hook
		u.turn()
		return len(u.sessions.BranchesToPoll()) > 0
	})
	u.await("all three processes run", func() bool {
		return u.waiterPID() > 0 && u.sessions.PollerPID() > 0 && u.sessions.Notifier().Runs()
	})
	return u
}

func (u *unattended) turn() {
	u.fire("UserPromptSubmit", "Go on.", false)
	u.fire("Stop", "", false)
}

// fire runs the hook that pulls at an event, and waits for it. With wakes, it also runs the one that waits.
func (u *unattended) fire(event, prompt string, wakes bool) {
	u.Helper()
	var settings struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	u.must(json.Unmarshal([]byte(u.read("home/.claude/settings.json")+u.read("home/.codex/hooks.json")), &settings))
	input := map[string]string{"session_id": "one", "cwd": u.guide.folder, "hook_event_name": event}
	if prompt != "" {
		input["prompt"] = prompt
	}
	text, err := json.Marshal(input)
	u.must(err)
	for _, group := range settings.Hooks[event] {
		line, background := group.Hooks[0].Command, ""
		switch isWaiter := strings.Contains(line, " wake "); {
		case isWaiter && !wakes:
			continue
		case isWaiter && u.agentHost == "claude-code":
			background = "&"
		}
		fmt.Fprintf(u.script, "(%s) <<'END' 2>&1 | cat >>read %s\n%s\nEND\n", line, background, text)
	}
	u.must(os.RemoveAll(u.path("fired")))
	fmt.Fprintln(u.script, "echo done >fired")
	u.await("the hooks end", func() bool { return u.read("fired") != "" })
}

// isWoken lets Codex follow new notices, and reports whether the agent has read of the failure.
func (u *unattended) isWoken() bool {
	if sent := len(u.read("notices")); sent > u.notices {
		u.notices = sent
		u.fire("UserPromptSubmit", "There is new mail in your tundish inbox. A hook adds it to this prompt.", false)
		u.fire("Stop", "", false)
	}
	return strings.Contains(u.read("read"), failedTest)
}

func (u *unattended) waiterPID() int {
	if files := u.files("waiters/*.json"); len(files) == 1 {
		return holder(files[0])
	}
	return 0
}

// files returns the paths in the sessions' folder that match a pattern.
func (u *unattended) files(pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(u.sessions.Records.Folder(), pattern))
	return paths
}

// output returns all that a command of tundish prints, whatever its exit code.
func (u *unattended) output(args string) string { return u.run("tundish " + args + " 2>&1 || true") }

// endAll kills the processes that have this scene's home folder, until none starts another.
func (u *unattended) endAll() {
	_, _ = u.host.Process.Kill(), u.host.Wait()
	holdsWithinAMinute(func() bool {
		own := slices.DeleteFunc(process.All(), func(p process.Process) bool {
			environment, _ := os.ReadFile("/proc/" + strconv.Itoa(p.ID) + "/environ")
			return !bytes.Contains(environment, []byte("HOME="+u.path("home")+"\x00"))
		})
		for _, p := range own {
			_ = syscall.Kill(p.ID, syscall.SIGKILL)
		}
		return len(own) == 0
	})
}

func (u *unattended) path(name string) string { return filepath.Join(u.guide.folder, name) }

func (u *unattended) read(name string) string {
	text, _ := os.ReadFile(u.path(name)) // a missing file has no text
	return string(text)
}

func (u *unattended) write(name, text string) {
	u.Helper()
	u.must(os.MkdirAll(filepath.Dir(u.path(name)), 0o700))
	u.must(os.WriteFile(u.path(name), []byte(text), 0o700))
}

func (u *unattended) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}
