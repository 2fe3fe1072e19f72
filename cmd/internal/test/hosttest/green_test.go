//go:build linux

package hosttest_test

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// TestFromPushToGreen has each host on its default settings: push, fail, wake, push, pass, wake.
// Then a review wakes it again. Only git needs the user's permission.
func TestFromPushToGreen(t *testing.T) {
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		r := newRun(t, at.host)
		repo := r.withOrigin()
		repo.Associate("bea", "MEMBER")
		r.tundish("init", "--instructions")
		s := at.open(r, "app", "the session")
		r.contains(s.last().text(), instructed, "Your user is "+person, "tundish ci asks")

		push := func() *githubtest.Job {
			s.runs("", commit+"git push -u origin HEAD")
			repo.Reset(branch, r.command(r.env, "git", "rev-parse", "HEAD"), githubtest.Login)
			job := repo.Run(branch, "CI", "test").Job("test")
			r.contains(s.unattended(s.order(s.host.shell("tundish ci"))), "End your turn")
			return job
		}
		wakes := func(mail string, happen func()) {
			rest() // for the end of the last turn
			_, took := r.wakes([]*session{s}, func() string { happen(); return mail })
			t.Logf("%q woke it after %v", mail, took)
		}
		job := push()
		wakes("no such page", func() { job.Fail("go test", "--- FAIL: TestLogin\n    login_test.go:12: no such page\nFAIL") })
		wakes("have finished and passed", push().Pass)
		wakes("Please add a test", func() {
			repo.Pull(repo, branch, githubtest.Login).Review("bea").Submit("CHANGES_REQUESTED", "Please add a test")
		})
	})
}
