package poller

import (
	"net/http"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// Rules: WATCH-10.10
func TestOvertakenPushGetsItsOwnVerdict(t *testing.T) {
	for conclusion, says := range map[string]string{
		"success": "passed: CI / test. A later push has made", "failure": "Failed: CI / test. A later push has made", "cancelled": "a newer push has replaced it",
	} {
		withAsker(t, func(a asker) {
			run := a.build("test")
			a.hears("")
			a.repo.Push("fix", "releaser[bot]")
			a.build("next")
			a.hears("")
			run.End(conclusion)
			a.hears("", says)

			a.runFor(10 * time.Minute)
			before := a.hub.Counts()
			run.Rerun()
			if a.hears(""); a.hub.Counts().Charged != before.Charged {
				a.Errorf("after a %s, the commit is still read", conclusion)
			}
		})
	}
}

// Rules: WATCH-8.3, WATCH-10.10
func TestOwnFailureOnASharedBranchWakesOnceAlthoughItIsOvertaken(t *testing.T) {
	for name, share := range map[string]func(*rig){
		"protected":                  func(r *rig) { r.repo.ProtectBranch("fix") },
		"a colleague's pull request": func(r *rig) { r.repo.Pull(r.repo, "fix", "ann") },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				share(r)
				commit := r.push(r.open("pusher", "fix"))
				run := r.repo.Run("fix", "CI", "lint", "test")
				run.Job("lint").Fail("Lint", "error: too long")
				r.look("failed!")
				r.repo.Push("fix", "ann")
				r.repo.Run("fix", "CI", "lint", "test")
				r.look("")
				run.End("failure")
				r.look("failed!", "me/app: CI / test failed on fix at "+commit[:7])
			})
		})
	}
}

// Rules: WATCH-8.3
func TestOtherPeoplesWorkWakesNobody(t *testing.T) {
	for name, c := range map[string]struct {
		isProtected        bool
		pullAuthor, pusher string
		want               string // the mail about a failure, a comment and a conflict
	}{
		"a colleague's push to a protected branch": {true, "", "ann", "failed"},
		"the user's push to a protected branch":    {true, "", "me", "failed!"},
		"a colleague's pull request":               {false, "ann", "ann", "failed comment conflict"},
		"the user's push to that":                  {false, "ann", "me", "failed! comment conflict"},
		"a bot's push to the user's pull request":  {true, "me", "fixer[bot]", "failed! comment! conflict!"},
		"a colleague's push to a private branch":   {false, "", "ann", "failed!"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				r.look("")
				if c.isProtected {
					r.repo.ProtectBranch("fix")
				}
				r.repo.Push("fix", c.pusher)
				r.repo.Run("fix", "CI", "test").End("failure")
				if c.pullAuthor != "" {
					pull := r.repo.Pull(r.repo, "fix", c.pullAuthor)
					pull.Comment("ann", "Hold the release.")
					pull.SetMergeable(githubtest.Conflict)
				}
				r.look(c.want)
			})
		})
	}
}

// Rules: WATCH-10.10
func TestUnreadFailureOutlivesAnotherPushOnlyIfTheNewHeadCannotSpeakForIt(t *testing.T) {
	for name, c := range map[string]struct{ isProtected, headHasChecks, stays bool }{
		"a shared branch":             {true, true, true},
		"a push that starts no check": {false, false, true},
		"a head with its own checks":  {false, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				if c.isProtected {
					r.repo.ProtectBranch("fix")
				}
				pusher := r.open("pusher", "fix")
				r.push(pusher)
				r.repo.Run("fix", "CI", "test").End("failure")
				r.look("failed!")
				if r.repo.Push("fix", "ann"); c.headHasChecks {
					r.repo.Run("fix", "CI", "test")
				}
				if r.look(""); (len(r.stored()) == 1) != c.stays {
					r.Errorf("the queue has %v", r.stored())
				}
				r.pause()
				r.push(pusher)
				if r.look(""); len(r.stored()) != 0 {
					r.Errorf("after the session's next push, the queue has %v", r.stored())
				}
			})
		})
	}
}

// Rules: WATCH-10.10
func TestOwnFailureWakesAlthoughABotHasPushedWithoutStartingChecks(t *testing.T) {
	simulate(t, func(r *rig) {
		r.push(r.open("pusher", "fix"))
		run := r.repo.Run("fix", "CI", "test")
		r.repo.Push("fix", "github-actions[bot]")
		r.look("")
		run.End("failure")
		r.look("failed!", "at "+run.SHA[:7])
	})
}

// Rules: WATCH-10.10
func TestOvertakenFailureIsNotRepeatedAfterAFailedRequest(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.ProtectBranch("fix")
		commit := r.push(r.open("pusher", "fix"))
		r.repo.Run("fix", "CI", "test").End("failure")
		r.look("failed!")
		r.repo.Push("fix", "ann")
		r.before(commit+"/check-runs", func() { r.hub.FailNext(1, http.StatusBadGateway) })
		r.look("")
	})
}

// Rules: WATCH-6.1, WATCH-10.10
func TestFailureThatIsOvertakenAfterADayIsWithdrawn(t *testing.T) {
	simulate(t, func(r *rig) {
		r.push(r.open("pusher", "fix"))
		r.repo.Run("fix", "CI", "test").End("failure")
		r.look("failed!")
		time.Sleep(25 * time.Hour) // on the fake clock
		r.repo.Push("fix", "ann")
		if r.look(""); len(r.stored()) != 0 {
			r.Errorf("the queue has %v", r.stored())
		}
	})
}
