//go:build linux

package hosttest_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// TestTheMorningShowsWhatTheNightHasLeft has three sessions. One gives up on a failure, one is closed
// after its push, and the login of the third expires. Then a pause holds a message. It logs
// what the user reads in the morning.
// Rules: SEE-4.1, SEE-1.7, WATCH-14.3
func TestTheMorningShowsWhatTheNightHasLeft(t *testing.T) {
	inEach(t, terminals(), func(t *testing.T, at seat) {
		r := newRun(t, at.host)
		repo := r.withOrigin()
		r.git("app", "worktree", "add", "-b", "docs/blog", "../blog")
		name := func(folder string) string { return folder + "." + strings.TrimSuffix(at.host.name(), "-code") }
		givesUp := at.open(r, "app", name("app"))
		notified := givesUp.notifying()
		quits, expires := at.open(r, "tree", name("tree")), at.open(r, "blog", name("blog"))
		push := func(s *session, folder, branch string) *githubtest.Job {
			s.runs("", commit+"git push -u origin HEAD")
			repo.Reset(branch, r.command(r.env, "git", "-C", filepath.Join(r.home, folder), "rev-parse", "HEAD"), githubtest.Login)
			return repo.Run(branch, "CI", "test").Job("test")
		}

		job := push(givesUp, "app", branch)
		repo.Pull(repo, branch, githubtest.Login)
		job.Fail("Run tests", "--- FAIL: TestLogin")
		givesUp.reads("--- FAIL: TestLogin")
		gaveUp := time.Now()
		if strings.Contains(notified(), branch) {
			t.Errorf("the user was notified too early:\n%s", notified())
		}

		job = push(quits, "tree", "feat/search")
		rest()
		quits.quit()
		rest()
		job.Fail("Run tests", "--- FAIL: TestSearch")
		r.until("the failure after quitting is notified", func() bool { return strings.Contains(notified(), "feat/search") })

		expires.expire(true)
		r.tundish("send", expires.name, "Please update the changelog.")
		r.until("the expired login is notified", func() bool { return strings.Contains(notified(), "login has expired") })

		<-time.After(time.Until(gaveUp.Add(waiting.Rest))) // the rule counts real seconds
		r.until("the red branch is notified", func() bool { return strings.Contains(notified(), branch) })
		rest()

		screen := func() string {
			return r.command(r.env, "script", "-qec", "stty cols 120; TERM=dumb tundish status", "/dev/null")
		}
		r.contains(strings.Join(strings.Fields(screen()), " "), "has been idle since") // the line may break anywhere

		r.tundish("pause", "1h", givesUp.name)
		r.tundish("send", givesUp.name, "When you can, look at the docs too.")
		rest()
		status := screen()
		t.Logf("$ tundish status\n%s\n$ tundish log --since 12h\n%s\nnotifications:\n%s", status, r.tundish("log", "--since", "12h"), notified())
		dialogs := strings.Count(notified(), "waits at a dialog") // Codex asks before it runs git
		if count := strings.Count(notified(), "tundish: ") - dialogs; count != 3 {
			t.Errorf("there were %d notifications, and not 3", count)
		}
		r.contains(status, "are paused until", "login has expired", "failed: CI / test")

		// The command that status shows resumes the conversation, which then reads the failure.
		resume := regexp.MustCompile(`resume ([0-9a-f-]{36})`).FindStringSubmatch(status)
		if resume == nil {
			t.Fatal("status shows no command that resumes the conversation")
		}
		quits.resumeIn("tree", resume[1])
		quits.prompt("Good morning.")
		quits.reads("--- FAIL: TestSearch")
	})
}
