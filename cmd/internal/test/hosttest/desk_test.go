//go:build linux

package hosttest_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// branch is the one that the folder app is on at first.
const branch = "fix/login"

// projects are the folders that the user trusts.
func (r *run) projects() []string {
	return []string{r.work, filepath.Join(r.home, "tree"), filepath.Join(r.home, "blog"), filepath.Join(r.home, "code")}
}

func (r *run) git(folder string, args ...string) {
	r.t.Helper()
	r.command(r.env, append([]string{"git", "-C", filepath.Join(r.home, folder)}, args...)...)
}

// repository makes a clone of me/NAME in the home folder.
func (r *run) repository(name, branch string) {
	r.git("", "init", "-b", branch, name)
	r.git(name, "remote", "add", "origin", "https://github.com/me/"+name+".git")
	r.git(name, "-c", "user.name="+person, "-c", "user.email=", "commit", "--allow-empty", "-m", "Begin")
}

// setUp is the one command that a user runs.
func (r *run) setUp() *run {
	r.t.Helper()
	r.tundish("init", "--wake", "--allow", "--recipe", "github-ci", "--yes")
	return r
}

// fail publishes a failed build, and returns a text that only its mail has.
func (r *run) fail(repository, branch string) string {
	r.t.Helper()
	id := time.Now().UnixMilli()
	r.tundish("publish", "github", compact(object{
		"action": "completed", "repository": object{"full_name": "me/" + repository},
		"workflow_run": object{"id": id, "name": "test", "conclusion": "failure", "head_branch": branch, "head_sha": "9f2c1e7a"},
	}))
	return fmt.Sprint("gh run view ", id)
}

// wakes checks that what publish sends costs one request of one session, which has it once.
// It returns that session, and how long the mail took.
func (r *run) wakes(desk []*session, publish func() (mail string)) (woken *session, took time.Duration) {
	r.t.Helper()
	want := map[*session]int{}
	for _, s := range desk {
		want[s] = s.last().Agent
	}
	published := time.Now()
	mail := publish()
	reader := func(s *session) bool { return s.has(mail) }
	rest()
	r.until("a session reads "+mail, func() bool { return slices.ContainsFunc(desk, reader) })
	woken = desk[slices.IndexFunc(desk, reader)]
	want[woken]++
	for _, s := range desk {
		if got := s.last().Agent; got != want[s] {
			r.t.Errorf("after %s read %q, %s has made %d requests, not %d", woken.name, mail, s.name, got, want[s])
		}
	}
	if n := strings.Count(woken.last().text(), mail); n != 1 {
		r.t.Errorf("%s has %q %d times", woken.name, mail, n)
	}
	return woken, woken.asked(want[woken]).Sub(published)
}

// fixes checks that a failed build wakes this session, and no other of the desk.
func (s *session) fixes(repository, branch string, desk ...*session) time.Duration {
	s.run.t.Helper()
	woken, took := s.run.wakes(desk, func() string { return s.run.fail(repository, branch) })
	if woken != s {
		s.run.t.Errorf("the failure of %s on %s woke %s, not %s", repository, branch, woken.name, s.name)
	}
	return took
}

// TestEachFailureWakesTheSessionOnItsBranch has five sessions in two repositories and a worktree,
// and a `claude -p` now and then. Each failure wakes the session on its branch; of two, the one
// that worked last.
// Rules: SES-6.1, SES-9.1
func TestEachFailureWakesTheSessionOnItsBranch(t *testing.T) {
	r := newRun(t, claude{}, codex{}).setUp()
	r.git("app", "worktree", "add", "-b", "feat/search", "../tree")
	r.repository("blog", branch)
	seats := []struct {
		host                             agent
		folder, name, repository, branch string
	}{
		{claude{}, "app", "app.claude", "app", branch},
		{codex{}, "blog", "blog.codex", "blog", branch},
		{claude{}, "tree", "tree.claude", "app", "feat/search"},
		{codex{}, "app", "app.codex", "app", branch},
		{claude{}, "blog", "blog.claude", "blog", branch},
	}
	var desk []*session
	for _, at := range seats {
		desk = append(desk, r.open(at.host, at.folder, at.name))
	}
	r.waits(len(desk))
	stray := r.fail("app", "main")
	var took []time.Duration
	for i, at := range seats {
		if at.folder != "tree" { // the only one on its branch needs no turn
			desk[i].prompt("Take over.")
		}
		r.execute(claude{}.command(r, event{}))
		for range wakeUps / len(seats) {
			took = append(took, desk[i].fixes(at.repository, at.branch, desk...))
		}
	}
	r.quick(took)
	for _, s := range desk {
		s.prompt("Is there more?")
		if n := strings.Count(s.last().text(), "--log-failed"); n != wakeUps/len(seats) || s.has(stray) {
			t.Errorf("%s has read %d failures; that of a branch without a session: %t", s.name, n, s.has(stray))
		}
	}
	r.unread(len(seats), "--log-failed")
}

// unread checks that the runs without a terminal made so many requests, none with the mail.
func (r *run) unread(requests int, mail string) {
	r.t.Helper()
	if got := r.model.last().Agent; got != requests {
		r.t.Errorf("runs without a terminal made %d requests, not %d", got, requests)
	}
	if slices.ContainsFunc(r.model.heard(), func(q request) bool { return q.Agent > 0 && strings.Contains(q.text(), mail) }) {
		r.t.Errorf("a run without a terminal has read %q", mail)
	}
}
