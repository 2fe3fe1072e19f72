package main_test

import (
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// office is a user with several sessions of Claude Code. The test plays GitHub and the hosts.
type office struct {
	*evening
	home string
}

// seat is one session, in a clone of its own.
type seat struct {
	office
	name, branch string
	repo         *githubtest.Repo
	process      *exec.Cmd
}

func newOffice(t *testing.T) office {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	e := &evening{T: t, guide: newGuide(t, builds[0]), github: githubtest.New(nil)}
	o := office{e, filepath.Join(e.guide.folder, "home")}
	server := httptest.NewServer(e.github)
	t.Cleanup(server.Close)
	e.sessions = session.Open(o.home, filepath.Join(e.guide.folder, "t.db"), false)
	e.guide.env = append(e.guide.env, "GH_TOKEN="+githubtest.Token)
	e.run(`printf 'format: 1\ndatabase: t.db\nwatch: {every: 1s, hosts: {github.com: {api: "` + server.URL + `"}}}\n' >c.yml
		mkdir -p "$HOME/.claude/sessions" "$HOME/.config/tundish"; tundish init --github --wake --yes
		printf 'format: 1\nnotify: {command: [sh, -c, "(cat; echo $TUNDISH_LINK) >>%s/notified"]}\n' "$PWD" >"$HOME/.config/tundish/config.yml"`)
	return o
}

// sit starts a session and its first turn.
func (o office) sit(name, repo, branch string) seat {
	o.Helper()
	s := seat{o, name, branch, o.github.Repo(repo), exec.CommandContext(o.Context(), "sleep", "3600")}
	if err := s.process.Start(); err != nil {
		o.Fatal(err)
	}
	o.Cleanup(s.leave)
	o.run(fmt.Sprintf(`cd; git init -q --bare server/%s.git; git init -qb %s %s; git -C %[3]s remote add origin git@github.com:%[1]s.git`, repo, branch, name))
	s.fire("SessionStart", `"source":"startup"`)
	s.fire("UserPromptSubmit", `"prompt":"Go."`)
	return s
}

func (s seat) leave() { _, _ = s.process.Process.Kill(), s.process.Wait() }

// inShell returns a script that runs as the agent.
func (s seat) inShell(script string) string {
	return fmt.Sprintf(`cd "$HOME/%s"; export CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_CODE_SESSION_ID=%[1]s CLAUDE_PID=%d; %s`, s.name, s.process.Process.Pid, script)
}

func (s seat) fire(event, members string) {
	s.Helper()
	input := fmt.Sprintf(`{"session_id":%q,"cwd":%q,"hook_event_name":%q,%s}`, s.name, filepath.Join(s.home, s.name), event, members)
	if err := os.WriteFile(filepath.Join(s.home, "input"), []byte(input), 0o600); err != nil {
		s.Fatal(err)
	}
	s.run(s.inShell(`exec <"$HOME/input"; ` + startLine(s.T, filepath.Join(s.home, ".claude", "settings.json"), false)))
}

func (s seat) say(words string) { s.fire("Stop", `"last_assistant_message":`+domain.JSON(words)) }

// openPull pushes a commit, opens its pull request, and returns its running job.
func (s seat) openPull(title string) *githubtest.Job {
	s.Helper()
	commit := s.run(s.inShell(`git -c user.name=me -c user.email=me@example.com commit -q --allow-empty -m "$PWD"
		git -c "url.$HOME/server/.insteadOf=git@github.com:" push -q origin HEAD; git rev-parse HEAD`))
	s.repo.Reset(s.branch, strings.TrimSpace(commit), githubtest.Login)
	job := s.repo.Run(s.branch, "CI", "test").Job("test")
	s.repo.Pull(s.repo, s.branch, githubtest.Login).SetTitle(title)
	s.await("the push is known", func() bool { // if git was too slow for one hook, a later one finds it
		s.fire("PostToolBatch", `"tool_calls":[{"tool_name":"Bash","tool_input":{"command":"git push origin HEAD"}}]`)
		return strings.Contains(s.run("tundish agents"), "pushed="+s.branch)
	})
	return job
}

// onTerminal returns what a script prints on a terminal of 80 by 24.
func (o office) onTerminal(script string) string {
	o.Helper()
	screen, program := pseudoTerminal(o.T)
	cmd := exec.CommandContext(o.Context(), "sh", "-ec", "stty cols 80 rows 24 -onlcr; export NO_COLOR=1; "+script)
	cmd.Dir, cmd.Env, cmd.Stdin, cmd.Stdout = o.guide.folder, o.guide.env, program, program
	if err := errors.Join(cmd.Run(), program.Close()); err != nil {
		o.Fatal(err)
	}
	text, _ := io.ReadAll(screen) // a closed terminal ends with an error
	return string(text)
}
