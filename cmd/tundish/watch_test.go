//go:build unix

package main_test

import (
	"bufio"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// watchSite is a home folder whose configuration names a test server in GitHub's place.
type watchSite struct {
	*testing.T
	build    build
	dir, api string
	hub      *githubtest.Server
	repo     *githubtest.Repo
}

func newWatchSite(t *testing.T, b build) watchSite {
	s := watchSite{T: t, build: b, dir: t.TempDir(), hub: githubtest.New(nil)}
	server := httptest.NewServer(s.hub)
	t.Cleanup(server.Close)
	s.api, s.repo = server.URL, s.hub.Repo("me/app")
	s.repo.Push("fix", "me")
	s.repo.Run("fix", "CI", "test").Job("test").Fail("Run tests", "--- FAIL: TestLogin")
	s.trust("")
	return s
}

func (s watchSite) trust(login string) {
	path := filepath.Join(s.dir, "watch.yml")
	text := "format: 1\ndatabase: t.db\nwatch: {every: 50ms, trust: [" + login + "], hosts: {github.com: {api: '" + s.api + "'}}}\n"
	if os.WriteFile(path+".new", []byte(text), 0o600) != nil || os.Rename(path+".new", path) != nil {
		s.Fatal("cannot write", path)
	}
}

func (s watchSite) command(args string) *exec.Cmd {
	cmd := command(s.T, s.build, s.dir, strings.Fields("--config watch.yml "+args)...)
	cmd.Dir, cmd.Env = s.dir, append(cmd.Env, "GH_TOKEN="+githubtest.Token, "GIT_CEILING_DIRECTORIES="+filepath.Dir(s.dir))
	return cmd
}

func (s watchSite) run(args string, code int, says string) {
	s.Helper()
	cmd := s.command(args)
	out, _ := cmd.CombinedOutput()
	if text := string(out); cmd.ProcessState.ExitCode() != code || !strings.Contains(text, says) || strings.Contains(text, githubtest.Token) || code != 0 && strings.Count(text, "tundish: ") != 1 {
		s.Errorf("%s: want exit %d and %q, got %v and %q", args, code, says, cmd.ProcessState, out)
	}
}

// Rules: WATCH-2.1, WATCH-3.2, WATCH-5.3, WATCH-5.4, WATCH-6.1
func TestWatchOncePollsAndLeaksNoSecret(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		const once = "watch --once --repo me/app --branch fix"
		s := newWatchSite(t, b)
		s.run("watch --once", 1, "no branch to watch")
		s.run("watch --repo me/app", 2, "go together")
		s.run("watch --repo app --branch fix", 2, "OWNER/NAME")
		s.run("watch --once --repo github.com/me/app/pulls --branch fix", 2, "OWNER/NAME")
		s.run("watch --repo me/app --branch fix*", 2, "not the name of a branch")
		s.run("subscribe --as quick --recipe github-watch", 0, "")

		s.run("watch --record poll.ndjson", 2, "needs --once")
		s.run(once+" --record poll.ndjson", 0, "it has no token")
		s.run(once+" --record poll.ndjson", 1, "name a new file")

		both := []*waiter{startWaiter(t, s.command(once)), startWaiter(t, s.command(once))}
		both[0].end(t, 0)
		both[1].end(t, 0)
		s.run("pull --due --as quick --peek", 0, "TestLogin")
		s.repo.Push("fix", "me")
		s.repo.Run("fix", "CI", "test").End("success")
		s.run(once, 0, "have finished and passed: CI / test.")
		s.run("pull --due --as quick", 0, "delivered=1 more=0 unacked=0 parked=0 errors=0 dropped=0")

		s.hub.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
			for block := strings.Repeat(" ", 1<<16); ; {
				if _, err := io.WriteString(w, block); err != nil {
					return true
				}
			}
		})
		s.run(once, 1, "longer than 16 MiB")
		s.hub.Intercept(nil)
		s.hub.SetToken("another")
		s.run(once, 1, "refuses the token")
		s.run("status", 0, "GitHub refuses the login")

		err := filepath.WalkDir(s.dir, func(path string, _ fs.DirEntry, err error) error {
			if data, _ := os.ReadFile(path); strings.Contains(string(data), githubtest.Token) || strings.Contains(string(data), githubtest.Signature) {
				t.Errorf("%s holds a secret", path)
			}
			return err
		})
		if err != nil || s.hub.Counts().Leaks != 0 {
			t.Errorf("%+v (%v)", s.hub.Counts(), err)
		}
	})
}

// Rules: WATCH-2.1, WATCH-2.2
func TestWatchFollowsFolderAndConfiguration(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	s := newWatchSite(t, builds[0])
	cmd := s.command("watch")
	shell := guide{folder: s.dir, env: cmd.Env}
	shell.must(t, "sh", "-ec", "git init -qb fix; git remote add origin git@github.com:me/app.git")
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	watcher, lines := startWaiter(t, cmd), bufio.NewScanner(stdout)
	next := func(want string) {
		if !lines.Scan() || !strings.Contains(lines.Text(), want) {
			t.Fatalf("got %q, want %q", lines.Text(), want)
		}
	}
	next("1 me/app: CI / test failed on fix")
	s.trust("eve")
	s.repo.Status(s.repo.Push("next", "me"), "scan", "failure", "")
	shell.must(t, "git", "symbolic-ref", "HEAD", "refs/heads/next")
	next("scan failed on next")
	s.repo.Pull(s.repo, "next", "me").Comment("eve", "now quoted")
	next("eve commented")
	s.run("show 3", 0, "now quoted")
	watcher.Process.Signal(syscall.SIGTERM)
	watcher.end(t, 0)
}
