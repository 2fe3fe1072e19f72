//go:build linux

package hosttest_test

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/giteatest"
)

// loginTest is the project's test, which the runner runs on each commit.
const loginTest = `grep -q /home login.go && echo ok && exit
echo "--- FAIL: TestLogin"
echo "    login_test.go:12: got $(head -1 login.go), want /home"
exit 1
`

// TestANightOnGitea fakes nothing but the model. Each host pushes to a real Gitea, whose runner fails a test. The agent
// is woken with the cause, and pushes a fix. A reviewer requests changes and then approves, and the user is notified.
// Rules: WATCH-18.2, SEE-4.6
func TestANightOnGitea(t *testing.T) {
	if installed(t); !giteatest.IsInstalled() {
		t.Skip("TUNDISH_FORGES names no folder: run make forges")
	}
	server := giteatest.Start(t)
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		r := newRun(t, at.host)
		repo := server.NewRepo(t, giteatest.User, at.name, giteatest.OnPush, loginTest)
		notified := r.withGitea(repo)
		s := at.open(r, "app", "the session")

		head := ""
		// Only git needs the user's permission. On a loaded machine, a push outlasts its call.
		awaitPush := func(id string) {
			s.approved(id)
			r.until("Gitea has the push", func() bool { return repo.Head(branch) != head })
			head = repo.Head(branch)
		}
		build := func(state string) {
			repo.AwaitJob(head, "pending")
			repo.RunJob()
			repo.AwaitJob(head, state)
		}
		// answers has the idle agent woken by mail, at which it pushes.
		answers := func(mail, code string, happen func()) {
			rest() // for the end of the last turn
			id := s.on(mail, func(string) call { return pushLogin(s.host, code) })
			happen()
			awaitPush(id)
			if n := strings.Count(s.last().text(), mail); n != 1 {
				t.Errorf("the agent has read %q %d times", mail, n)
			}
		}

		awaitPush(s.order(pushLogin(s.host, "/start")))
		pull := repo.Open(branch)
		askForReview := func() {
			pull.Do(giteatest.User, http.MethodPost, "/requested_reviewers", giteatest.Object{"reviewers": []string{giteatest.Reviewer}}, nil)
		}
		askForReview()
		const cause = "login_test.go:12: got /start, want /home"
		answers(cause, "/home", func() { build("failure") })
		logCommand := regexp.MustCompile(`tea api \S+/logs`).FindString(s.last().text())
		r.contains(r.command(r.env, "sh", "-c", logCommand), cause)
		build("success")

		answers("login.go:1: End it with a slash.", "/home/", func() { pull.Review(giteatest.Reviewer, "REQUEST_CHANGES", "Nearly.", "End it with a slash.") })
		askForReview()
		build("success")
		if rest(); strings.Contains(r.read(notified), "#1") {
			t.Errorf("before the approval, the user has got: %s", r.read(notified))
		}

		pull.Review(giteatest.Reviewer, "APPROVED", "", "")
		s.reads("ann approved")
		const ready = "approved and green"
		r.until("the user is notified", func() bool { return strings.Contains(r.read(notified), ready) })
		if rest(); strings.Count(r.read(notified), ready) != 1 {
			t.Error("the user was notified more than once")
		}
		t.Logf("the user has got:\n%s\nthe log says:\n%s", r.read(notified), r.tundish("log"))
		r.contains(r.tundish("status", "--all", "--json"), `"next":"`+server.URL+"/"+repo.Name+`/pulls/1"`)
	})
}

// The user works alone. The agent fixes its build, and the user is notified once. The merge then breaks main, which
// has gained a test meanwhile. That notifies the user, and wakes nobody.
// Rules: SEE-4.8, SEE-10.4
func TestANightOnGiteaWithoutAReviewer(t *testing.T) {
	if installed(t); !giteatest.IsInstalled() {
		t.Skip("TUNDISH_FORGES names no folder: run make forges")
	}
	server := giteatest.Start(t)
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		const script = "test -e login.go || exit 0\n" + loginTest
		r := newRun(t, at.host)
		repo := server.NewRepo(t, giteatest.User, at.name, giteatest.OnAnyPush, script)
		repo.Do(giteatest.User, http.MethodDelete, "/collaborators/"+giteatest.Reviewer, nil, nil)
		built := map[string]string{}
		build := func(name, state string) {
			r.until("Gitea has a new commit of "+name, func() bool { return repo.Head(name) != built[name] })
			built[name] = repo.Head(name)
			repo.AwaitJob(built[name], "pending")
			repo.RunJob()
			repo.AwaitJob(built[name], state)
		}
		build("main", "success")
		notified := r.withGitea(repo)
		hears := func(words string) {
			r.until("the user hears: "+words, func() bool { return strings.Contains(r.read(notified), words) })
		}
		s := at.open(r, "app", "the session")

		s.approved(s.order(pushLogin(s.host, "/start")))
		rest() // for the end of the turn
		fix := s.on("got /start, want /home", func(string) call { return pushLogin(s.host, "/home") })
		build(branch, "failure")
		pull := repo.Open(branch)
		s.approved(fix)
		build(branch, "success")
		hears("green, and no review is requested")

		repo.Commit(giteatest.User, "main", map[string]string{"test.sh": strings.ReplaceAll(script, "/home", "/welcome")})
		build("main", "success")
		pull.AwaitMergeable(true)
		pull.Do(giteatest.User, http.MethodPost, "/merge", giteatest.Object{"Do": "squash", "delete_branch_after_merge": true}, nil)
		build("main", "failure")
		hears("main has failed since its merge (CI / test (push))")
		if rest(); strings.Count(r.read(notified), "#1") != 2 || strings.Contains(s.last().text(), "was merged") {
			t.Error("the user has got more than two notifications, or the merge has woken the agent")
		}
		t.Logf("the user has got:\n%s\nthe log says:\n%s", r.read(notified), r.tundish("log"))
		r.contains(r.tundish("status", "--all", "--json"), "got /home, want /welcome")

		repo.Commit(giteatest.User, "main", map[string]string{"login.go": "/welcome"})
		build("main", "success")
		r.until("the entry is gone", func() bool { return !strings.Contains(r.tundish("status", "--all", "--json"), "since its merge") })
	})
}

// pushLogin returns the call that commits and pushes a new login.go.
func pushLogin(h agent, code string) call {
	return gitCall(h, "", "echo "+code+" >login.go && git add login.go && "+commit+"git push -u origin HEAD")
}

// withGitea makes the folder app a clone of a repository, logs in with tea, and sets up tundish. It returns the file
// that gets the notifications.
func (r *run) withGitea(repo *giteatest.Repo) string {
	r.t.Helper()
	r.write(filepath.Join(r.home, ".gitconfig"), "[user]\nname = me\nemail = me@example.org\n[http]\nextraHeader = Authorization: token "+repo.PushToken+"\n")
	r.git("app", "remote", "set-url", "origin", repo.URL+"/"+repo.Name+".git")
	r.git("app", "fetch", "origin")
	r.git("app", "reset", "--hard", "origin/main")

	r.command(r.env, "ln", "-s", giteatest.Program("tea"), r.bin)
	r.command(r.env, "tea", "login", "add", "--url", repo.URL, "--token", repo.ReadToken)
	r.configure("watch: {every: " + poll.String() + ", hosts: {127.0.0.1: {kind: gitea, api: '" + repo.URL + "/api/v1'}}}\n" +
		"notify: {command: [sh, -c, 'cat >>notified']}\n")
	r.tundish("init", "--github", "--wake", "--allow", "--yes")
	notified := filepath.Join(r.home, "notified")
	r.write(notified, "") // doctor has sent tests
	return notified
}
