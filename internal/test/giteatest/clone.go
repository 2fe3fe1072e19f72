package giteatest

import (
	"net/url"
	"os/exec"
	"strings"
)

// Clone is somebody's clone of the branch main, for what the API cannot do.
type Clone struct {
	repo   *Repo
	folder string
}

// Clone clones the repository as somebody who may write to it.
func (r *Repo) Clone(login string) *Clone {
	r.t.Helper()
	remote, err := url.Parse(r.URL + "/" + r.Name)
	must(r.t, err)
	remote.User = url.UserPassword(login, password)

	c := &Clone{repo: r, folder: r.t.TempDir()}
	c.Git("clone", remote.String(), ".")
	c.Git("config", "user.name", login)
	c.Git("config", "user.email", login+"@example.org")
	return c
}

// Git runs git in the clone, and returns what it prints.
func (c *Clone) Git(args ...string) string {
	t := c.repo.t
	t.Helper()
	git := exec.CommandContext(t.Context(), "git", args...)
	git.Dir, git.Env = c.folder, []string{"HOME=" + c.folder, "PATH=/usr/bin:/bin"}
	out, err := git.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", args[0], err, out)
	}
	return strings.TrimSpace(string(out))
}

// Push runs git push, and returns when Gitea shows the new head.
func (c *Clone) Push(flags ...string) {
	c.repo.t.Helper()
	c.Git(append([]string{"push"}, flags...)...)
	head := c.Git("rev-parse", "HEAD")
	until(c.repo.t, "Gitea lists the commit", func() bool { return c.repo.Head("main") == head })
}
