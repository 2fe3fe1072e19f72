//go:build linux

package hosttest_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

const (
	pushed = "feat/pushed" // a branch that no session is on at first
	origin = "git@github.com:me/app.git"
	commit = "git commit -q --allow-empty -m Change && "
)

// way is how an agent pushes.
type way struct {
	name     string
	seats    []seat   // nil: the terminals of both hosts
	folder   string   // where the session begins; empty: app
	branches []string // that are pushed; nil: pushed
	push     func(s *session)
}

func ways() []way {
	shell := func(command string) func(*session) { return func(s *session) { s.runs("", command) } }
	apps := []seat{claudeTerminal, codexTerminal, sdk, editor, desktop, codexApp}
	return []way{
		{name: "checked-out-branch", seats: apps, branches: []string{branch}, push: shell(commit + "git push -u origin HEAD")},
		{name: "other-name", seats: apps, push: shell(commit + "git push origin HEAD:" + pushed + " 2>&1 | tail -1")},
		{name: "EnterWorktree", seats: []seat{claudeTerminal, background}, branches: []string{"worktree-fix"}, push: func(s *session) {
			s.approved(s.order(call{name: "EnterWorktree", args: object{"name": "fix"}}))
			s.runs("", commit+"git push -u origin HEAD")
		}},
		{name: "own-worktree", push: func(s *session) {
			s.runs("", "git worktree add -b "+pushed+" trees/fix")
			s.runs("trees/fix", commit+"git push -u origin HEAD")
		}},
		{name: "subagent", push: subagentPushes},
		{name: "back-to-main", push: shell("git switch -c " + pushed + " && " + commit + "git push -q origin HEAD && git switch main")},
		{name: "stack", branches: []string{"stack/one", "stack/two"}, push: func(s *session) {
			s.runs("", "git switch -c stack/one && "+commit+"git push -u origin HEAD && git switch -c stack/two")
			s.runs("", commit+"git push -u origin HEAD && git switch -c stack/three")
		}},
		{name: "detached", push: shell("git switch --detach && " + commit + "git push origin HEAD:refs/heads/" + pushed)},
		{name: "codex-worktree", seats: []seat{inTerminal("codex", codex{}, "--worktree")}, push: shell(commit + "git push origin HEAD:refs/heads/" + pushed)},
		{name: "jj", push: shell("jj git init --colocate && jj describe -m Change && jj git push --named " + pushed + "=@")},
		{name: "from-parent-folder", folder: "code", branches: []string{"feat/clone"}, push: func(s *session) {
			s.runs("clone", commit+"git push -u origin HEAD")
		}},
		{name: "git-C", branches: []string{"feat/search"}, push: shell("git -C ../tree push -q origin HEAD")},
		{name: "cd-outside", branches: []string{"feat/search"}, push: shell("cd ../tree && " + commit + "git push origin HEAD")},
		{name: "shallow-clone", push: func(s *session) {
			s.runs("", "git clone --depth 1 "+origin+" shallow")
			s.runs("shallow", "git switch -c "+pushed+" && "+commit+"git push -u origin HEAD")
		}},
		{name: "to-an-address", push: shell(commit + "git push " + origin + " HEAD:" + pushed)},
		{name: "removed-worktree", push: shell("git worktree add -b " + pushed + " ../gone && cd ../gone && " + commit +
			"git push -u origin HEAD && cd ../app && git worktree remove ../gone")},
		{name: "in-the-background", seats: []seat{claudeTerminal}, push: pushesInBackground},
		{name: "script", push: func(s *session) {
			s.run.write(filepath.Join(s.run.home, "ship"), "git push origin HEAD:"+pushed+"\n")
			s.runs("", commit+"sh ../ship")
		}},
		{name: "user-in-a-terminal", push: func(s *session) {
			s.runs("", commit+"true")
			s.run.git("app", "push", "origin", "HEAD:"+pushed)
		}},
		{name: "user-in-the-host", push: userPushesInTheHost},
		{name: "slow-pre-push-hook", push: outlastsItsCall},
		{name: "Esc", push: interruptedAfterThePush},
	}
}

// TestPushWakesWhoPushed has two sessions in one folder. One pushes, and the other has the last
// prompt. The failure wakes the one that pushed, once.
func TestPushWakesWhoPushed(t *testing.T) {
	installed(t)
	t.Parallel()
	for _, w := range ways() {
		if w.seats == nil {
			w.seats = []seat{claudeTerminal, codexTerminal}
		}
		if w.branches == nil {
			w.branches = []string{pushed}
		}
		t.Run(w.name, func(t *testing.T) { inEach(t, w.seats, w.check) })
	}
}

func (w way) check(t *testing.T, at seat) {
	r := newRun(t, at.host)
	if w.name == "jj" {
		r.linkJJ()
	}
	repo, folder := r.withOrigin(), cmp.Or(w.folder, "app")
	s := at.open(r, folder, "the session that pushed")
	other := s.beside(at, folder, "the other session")
	w.push(s)
	other.chat()
	if at.name == background.name {
		s.press("C-z") // detaches
		r.until("the terminal has left the session", s.ended)
	}
	for _, branch := range w.branches {
		s.hearsOf(repo, branch, other)
	}
}

// TestLaterPushTakesTheBranch has Claude Code and Codex, which push one branch in turn.
func TestLaterPushTakesTheBranch(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{}, codex{})
	repo := r.withOrigin()
	desk := []*session{claudeTerminal.open(r, "app", "app.claude"), codexTerminal.open(r, "app", "app.codex")}
	for i := range 3 {
		s, other := desk[i%2], desk[1-i%2]
		s.runs("", commit+"git push origin HEAD:"+pushed)
		other.chat()
		s.hearsOf(repo, pushed, other)
	}
	r.contains(r.tundish("agents"), pushed)
}

// TestRejectedPushTakesNothing has a second clone, whose push of the same branch is refused.
func TestRejectedPushTakesNothing(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{}, codex{})
	repo := r.withOrigin()
	s, other := claudeTerminal.open(r, "app", "app.claude"), codexTerminal.open(r, "code", "code.codex")
	s.runs("", commit+"git push origin HEAD:"+pushed)
	r.contains(other.approved(other.order(gitCall(other.host, "clone", "git push origin HEAD:"+pushed))), "[rejected]")
	s.hearsOf(repo, pushed, other)
}

// withOrigin is withGitHub with a remote that takes pushes: git's command for ssh leads to a bare
// repository. Beside app there are its worktree tree, and another clone in code.
func (r *run) withOrigin() *githubtest.Repo {
	r.git("", "init", "--bare", "-b", "main", "../me/app.git")
	r.write(filepath.Join(r.root, "ssh"), "cd "+r.root+" && eval \"$2\"\n")
	r.write(filepath.Join(r.home, ".gitconfig"), "[user]\nname = "+person+"\nemail = tester@example.com\n"+
		"[ssh]\nvariant = simple\n[core]\nsshCommand = sh "+filepath.Join(r.root, "ssh")+"\n")
	r.git("app", "remote", "set-url", "origin", origin)
	r.git("app", "branch", "main")
	r.git("app", "push", "-u", "origin", "main")
	r.git("app", "worktree", "add", "-b", "feat/search", "../tree")
	r.git("", "clone", origin, "code/clone")
	r.git("code/clone", "switch", "-c", "feat/clone")
	return r.withGitHub()
}

func (r *run) linkJJ() {
	jj, err := exec.LookPath("jj")
	if err != nil {
		r.t.Skip("jj is not on the PATH")
	}
	if err := os.Symlink(jj, filepath.Join(r.bin, "jj")); err != nil {
		r.t.Fatal(err)
	}
	r.env = append(r.env, "JJ_USER="+person, "JJ_EMAIL=tester@example.com")
}

// gitCall runs a command that writes to a repository, in a folder unless that is empty.
func gitCall(h agent, folder, command string) call {
	if h == (claude{}) && folder != "" {
		command = "cd " + folder + " && " + command
	}
	c := h.shell(command)
	if h == (codex{}) { // whose sandbox protects .git
		c.args["sandbox_permissions"], c.args["justification"] = "require_escalated", "May I use git?"
		if folder != "" {
			c.args["workdir"] = folder
		}
	}
	return c
}

// runs has a turn with one command, which the user permits.
func (s *session) runs(folder, command string) {
	s.run.t.Helper()
	s.run.contains(s.approved(s.order(gitCall(s.host, folder, command+" && echo done-$?"))), "done-0")
}

// subagentPushes lets a subagent push from a worktree of its own.
func subagentPushes(s *session) {
	start, folder := s.host.(parent).errand(), ""
	if s.host == (claude{}) {
		start.args["isolation"] = "worktree"
	} else {
		start.args["message"], folder = errand+" in "+s.key, "../tree"
	}
	done := make(chan struct{})
	s.mu.Lock()
	s.errands = []step{{calls: []call{gitCall(s.host, folder, "git switch -c "+pushed+" && "+commit+"git push -u origin HEAD")}}, {reached: done}}
	s.mu.Unlock()
	s.order(start)
	s.run.until("the subagent has pushed", func() bool {
		select {
		case <-done:
			return true
		default:
			if s.asks() {
				s.agree()
			}
			return false
		}
	})
}

// pushesInBackground has a push that goes on until the turn, and so the command's hook, has ended.
func pushesInBackground(s *session) {
	gate := filepath.Join(s.run.root, "gate")
	c := s.host.shell(commit + "until [ -e " + gate + " ]; do sleep 1; done; git push origin HEAD:" + pushed)
	c.args["run_in_background"] = true
	s.approved(s.order(c))
	rest()
	s.run.write(gate, "")
	s.reads("<status>completed</status>")
}

// hasPush reports whether the server has the branch.
func (r *run) hasPush() bool {
	_, err := os.Stat(filepath.Join(r.root, "me/app.git/refs/heads", pushed))
	return err == nil
}

// userPushesInTheHost has the agent commit, and the user type the push behind an exclamation mark.
func userPushesInTheHost(s *session) {
	s.runs("", commit+"true")
	s.press("!")
	s.say("git push origin HEAD:"+pushed, s.run.hasPush)
}

// outlastsItsCall has a pre-push hook that takes longer than the host waits for the command. The push
// arrives after the turn.
func outlastsItsCall(s *session) {
	gate, hook := filepath.Join(s.run.root, "gate"), filepath.Join(s.run.home, "app/.git/hooks/pre-push")
	s.run.write(hook, "#!/bin/sh\nuntil [ -e "+gate+" ]; do sleep 1; done\n")
	if err := os.Chmod(hook, 0o700); err != nil {
		s.run.t.Fatal(err)
	}
	c := gitCall(s.host, "", commit+"git push origin HEAD:"+pushed)
	if s.host == (claude{}) {
		c.args["timeout"] = 3000
	}
	s.approved(s.order(c))
	if rest(); s.run.hasPush() {
		s.run.t.Fatal("the push has not waited for its hook")
	}
	s.run.write(gate, "")
	s.run.until("the push has arrived", s.run.hasPush)
	if s.host == (claude{}) {
		s.reads("<status>completed</status>")
	}
}

// interruptedAfterThePush has a command that goes on after its push, until the user presses Esc.
func interruptedAfterThePush(s *session) {
	c := gitCall(s.host, "", commit+"git push origin HEAD:"+pushed+" && tail -f /dev/null")
	if s.host == (codex{}) {
		c.args["yield_time_ms"] = 30000
	}
	s.order(c)
	s.run.until("the push has arrived", func() bool {
		if s.asks() {
			s.agree()
		}
		return s.run.hasPush()
	})
	s.press("Escape")
	s.await("(?i)interrupted")
}

// hearsOf fails a build of a branch that was pushed. That costs this session one request, and
// the others none. They do not get the mail with their next prompt either.
func (s *session) hearsOf(repo *githubtest.Repo, branch string, others ...*session) {
	r := s.run
	r.t.Helper()
	head := strings.TrimSpace(r.command(r.env, "git", "-C", filepath.Join(r.root, "me/app.git"), "rev-parse", "--verify", "refs/heads/"+branch))
	rest() // for the end of the last turn
	desk, mail := append([]*session{s}, others...), fmt.Sprint("no page ", time.Now().UnixMilli())
	requests := func() (counts []int) {
		for _, each := range desk {
			counts = append(counts, each.last().Agent)
		}
		return counts
	}
	woken, took := r.wakes(desk, func() string {
		repo.Reset(branch, head, githubtest.Login)
		repo.Run(branch, "CI", "test").Job("test").Fail("go test", "--- FAIL: TestLogin\n    login_test.go:12: "+mail+"\nFAIL")
		return mail
	})
	if r.t.Logf("%s woke after %v", woken.name, took.Round(time.Millisecond)); woken != s {
		r.t.Fatalf("the failure on %s woke %s", branch, woken.name)
	}
	before := requests()
	<-time.After(poll + apart) // a second wake-up would have come
	if after := requests(); !slices.Equal(before, after) {
		r.t.Errorf("the sessions had made %v requests, and then %v", before, after)
	}
	for _, other := range others {
		if other.chat(); other.has(mail) {
			r.t.Errorf("%s has the failure on %s too", other.name, branch)
		}
	}
}
