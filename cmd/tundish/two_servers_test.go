//go:build unix

package main_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// namesake is a session of Claude Code in a clone of me/app, with the branch fix. The test plays the
// session's host and the clone's server.
type namesake struct {
	*testing.T
	guide  guide
	folder string
	remote string // the host in the address of its remote
	repo   *githubtest.Repo
	host   *exec.Cmd
}

// newNamesakes starts a session for github.com in the folder public, and one for an Enterprise
// server in the folder company.
func newNamesakes(t *testing.T) (public, company *namesake) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	g := newGuide(t, builds[0])
	g.env = append(g.env, "GH_TOKEN="+githubtest.Token, "GH_ENTERPRISE_TOKEN="+githubtest.Token)
	public = &namesake{T: t, guide: g, folder: "public", remote: "github.com"}
	company = &namesake{T: t, guide: g, folder: "company", remote: "ghe.test"}

	config := "format: 1\ndatabase: t.db\nwatch:\n  every: 1s\n  hosts:\n"
	for _, n := range []*namesake{public, company} {
		github := githubtest.New(nil)
		server := httptest.NewServer(github)
		t.Cleanup(server.Close)
		n.repo = github.Repo("me/app")
		config += fmt.Sprintf("    %s: {api: '%s'}\n", n.remote, server.URL)
	}
	if err := os.WriteFile(filepath.Join(g.folder, "c.yml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	g.must(t, "sh", "-ec", `mkdir -p "$HOME/.claude" public company; tundish init --github --wake --yes`)

	sessions := session.Open(filepath.Join(g.folder, "home"), filepath.Join(g.folder, "t.db"), false)
	t.Cleanup(func() { public.await("the poller ends", func() bool { return sessions.PollerPID() == 0 }) })
	public.start()
	company.start()
	return public, company
}

func (n *namesake) start() {
	n.Helper()
	n.host = exec.CommandContext(n.Context(), "sleep", "600")
	if err := n.host.Start(); err != nil {
		n.Fatal(err)
	}
	n.Cleanup(n.quit)
	n.run("git init -qb fix; git init -q --bare .git/server/me/app.git; git remote add origin git@" + n.remote + ":me/app.git")
	n.hook("SessionStart")
}

func (n *namesake) quit() { _, _ = n.host.Process.Kill(), n.host.Wait() }

func (n *namesake) run(script string) string {
	n.Helper()
	return n.guide.must(n.T, "sh", "-ec", "cd "+n.folder+"; "+script)
}

// hook runs the hook of an event, and returns what the agent reads.
func (n *namesake) hook(event string) string {
	n.Helper()
	line := startLine(n.T, filepath.Join(n.guide.folder, "home", ".claude", "settings.json"), false)
	input := fmt.Sprintf(`{"session_id":%q,"cwd":%q,"hook_event_name":%q}`, n.folder, filepath.Join(n.guide.folder, n.folder), event)
	return n.run(fmt.Sprintf("export CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_CODE_SESSION_ID=%s CLAUDE_PID=%d; echo '%s' | %s", n.folder, n.host.Process.Pid, input, line))
}

// push pushes a new commit in a turn, and returns the job that builds it.
func (n *namesake) push() *githubtest.Job {
	n.Helper()
	n.hook("UserPromptSubmit")
	commit := n.run("git -c user.name=me -c user.email=me@example.com commit -q --allow-empty -m " + n.folder +
		"; git -c url.$PWD/.git/server/.insteadOf=git@" + n.remote + ": push -q origin fix; git rev-parse HEAD")
	n.repo.Reset("fix", strings.TrimSpace(commit), githubtest.Login)
	n.hook("Stop")
	return n.repo.Run("fix", "CI", "test").Job("test")
}

func (n *namesake) await(what string, holds func() bool) {
	n.Helper()
	if !holdsWithinAMinute(holds) {
		n.Fatalf("it never happened that %s", what)
	}
}

// awaitMail returns all that the agent reads until some text arrives.
func (n *namesake) awaitMail(text string) (mail string) {
	n.Helper()
	n.await(n.folder+" reads "+text, func() bool {
		mail += n.hook("UserPromptSubmit")
		return strings.Contains(mail, text)
	})
	return mail
}

// Rules: SES-9.14
func TestASessionHearsOnlyOfTheBranchOnItsOwnServer(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	public, company := newNamesakes(t)
	publicJob, companyJob := public.push(), company.push()
	publicJob.Fail("Run tests", "--- FAIL: TestPublic")
	companyJob.Fail("Run tests", "--- FAIL: TestCompany")
	if mail := company.awaitMail("TestCompany"); strings.Contains(mail, "TestPublic") {
		t.Errorf("company reads of the failure on github.com: %s", mail)
	}
	if mail := public.awaitMail("TestPublic"); strings.Contains(mail, "TestCompany") {
		t.Errorf("public reads of the failure on the Enterprise server: %s", mail)
	}

	public.push().Pass()
	public.awaitMail("passed")
	if mail := company.hook("UserPromptSubmit"); mail != "" {
		t.Errorf("company's checks are red, and it reads: %s", mail)
	}

	public.quit()
	company.quit()
	public.await("the red branch needs the user", func() bool {
		return strings.Contains(public.run("tundish status 2>&1"), "claude --resume company")
	})
}
