package poller

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

const newFlaw = oldFlaw + "\nerror: yamlish 0.3.1 has a known flaw"

// pushFailingAudit pushes the branch fix, whose audit then fails.
func (r *rig) pushFailingAudit(output string) {
	r.repo.Push("fix", "me")
	failAudit(r.repo, "fix", output)
}

// Rules: WATCH-9.2
func TestFailureSaysWhetherTheBaseHasItToo(t *testing.T) {
	main := func(r *rig) *githubtest.Job { return r.repo.Run("main", "Audit", "audit").Job("audit") }
	for name, c := range map[string]struct {
		base   func(*rig)
		says   string // nothing of main if it is empty
		shared bool
	}{
		"the same cause": {func(r *rig) { main(r).Fail("Audit", oldFlaw) }, "too, with the same errors", true},
		"more causes":    {func(r *rig) { main(r).Fail("Audit", newFlaw) }, "too, with the same errors", true},
		"another cause":  {func(r *rig) { main(r).Fail("Audit", "error: no network") }, "too, but not with these errors", false},
		"another step":   {func(r *rig) { main(r).Fail("Install", oldFlaw) }, "too, but not with these errors", false},
		"an expired log": {func(r *rig) {
			job := main(r)
			job.Fail("Audit", oldFlaw)
			job.LoseLog(http.StatusGone)
		}, "too. The causes could not be compared.", false},
		"its head still runs": {func(r *rig) {
			main(r).Fail("Audit", oldFlaw)
			r.repo.Push("main", "ann")
			main(r)
		}, "too, with the same errors", true},
		"its head has fixed it": {func(r *rig) {
			main(r).Fail("Audit", oldFlaw)
			r.repo.Push("main", "ann")
			main(r).Pass()
		}, "", false},
		"a namesake in another workflow": {func(r *rig) { r.repo.Run("main", "CI", "audit").Job("audit").Fail("Audit", oldFlaw) }, "", false},
		"no checks":                      {func(*rig) {}, "", false},
		"it cannot be read": {func(r *rig) {
			main(r).Fail("Audit", oldFlaw)
			r.answer("/branches/main", respond(http.StatusForbidden, text("{}")))
		}, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				c.base(r)
				r.repo.Pull(r.repo, "fix", "me").Run("Audit", "audit").Job("audit").Fail("Audit", oldFlaw)
				got := r.storedVerdict()
				mail := fmt.Sprint(r.news)
				r.expect("failed!", c.says)
				if strings.Contains(mail, "main") != (c.says != "") || (len(got.FailedOnBase) == 1 && got.Base == "main") != c.shared {
					r.Errorf("the verdict is %+v, and the mail %s", got, mail)
				}
			})
		})
	}
}

// Rules: WATCH-9.3
func TestFailureOfTheBaseIsToldOncePerCause(t *testing.T) {
	simulate(t, func(r *rig) {
		failAudit(r.repo, "main", oldFlaw+"\ndone in 1.5s")
		r.pushFailingAudit(oldFlaw + "\ndone in 2.25s")
		r.look("failed!", sameOnMain)
		for i := range 7 {
			r.pushFailingAudit(fmt.Sprintf("%s\ndone in %ds", oldFlaw, i))
			r.look("")
		}
		if r.status() != "" {
			r.Errorf("status says %q", r.status())
		}

		for range 2 { // as long as main lacks the new flaw, it is the branch's own
			r.pushFailingAudit(newFlaw)
			r.look("failed!", "yamlish", "but not with these errors")
		}
		r.repo.Push("main", "ann")
		failAudit(r.repo, "main", newFlaw)
		r.pushFailingAudit(newFlaw)
		r.look("failed!", sameOnMain)
		r.pushFailingAudit(newFlaw)
		r.look("")

		r.repo.Push("main", "ann")
		r.repo.Run("main", "Audit", "audit").End("success")
		r.pushFailingAudit(newFlaw)
		if got := r.storedVerdict(); len(got.Failed) != 1 {
			r.Errorf("main is green, and the verdict is %+v", got)
		}
		r.expect("failed!")
	})
}

// Rules: WATCH-9.4
func TestCauseThatCouldNotBeComparedIsComparedAtItsRepeat(t *testing.T) {
	simulate(t, func(r *rig) {
		onMain := r.repo.Run("main", "Audit", "audit").Job("audit")
		onMain.Fail("Audit", oldFlaw)
		r.answer(fmt.Sprintf("/jobs/%d/logs", onMain.ID), respond(http.StatusGone, text("{}")))
		failAudit(r.repo, "fix", newFlaw)
		r.look("failed!", "could not be compared")

		r.transport = r.hub
		r.pushFailingAudit(newFlaw)
		r.look("failed!", "but not with these errors")
	})
}

// Rules: WATCH-9.3
func TestErrorOfTheBaseInAFurtherPlaceIsTheBranchsOwn(t *testing.T) {
	const finding = "cart.go:%d:2: Error return value is not checked (errcheck)\n"
	simulate(t, func(r *rig) {
		failAudit(r.repo, "main", fmt.Sprintf(finding, 12))
		failAudit(r.repo, "fix", fmt.Sprintf(finding, 14))
		r.look("failed!", sameOnMain)
		r.pushFailingAudit(fmt.Sprintf(finding+finding, 14, 80))
		r.look("failed!", "cart.go:80", "but not with these errors")
	})
}

// Rules: WATCH-9.3, WATCH-10.4
func TestRepeatedFailureOfTheBaseIsOneSentenceOfTheVerdict(t *testing.T) {
	withAsker(t, func(a asker) {
		failAudit(a.repo, "main", oldFlaw)
		failAudit(a.repo, "fix", oldFlaw)
		a.hears("failed! answer")
		a.push(a.session)
		failAudit(a.repo, "fix", oldFlaw)
		a.build("test").End("success")
		a.hears("", "have failed only as on main: Audit / audit. Succeeded: CI / test.\n")
	})
}

// Rules: WATCH-9.2
func TestBaseOfAForkIsInItsParent(t *testing.T) {
	simulate(t, func(r *rig) {
		parent := r.hub.Repo("them/lib")
		failPreview := func(commit string) {
			check := parent.Check(commit, "builder", "preview")
			check.Annotate("site.js", 3, "error: the team must allow it")
			check.End("failure", "")
		}
		failPreview(parent.Head("main"))
		fork := parent.Fork("me")
		head := fork.Push("fix", "me")
		parent.Pull(fork, "fix", "me")
		failPreview(head)
		r.watch("me/lib", "fix")
		r.look("failed!", "preview failed on main at "+parent.Head("main")[:7]+" too, "+sameOnMain)
	})
}

// Rules: WATCH-7.5
func TestFailureNamesTheCommandForARerun(t *testing.T) {
	simulate(t, func(r *rig) {
		run := r.repo.Run("fix", "CI", "e2e", "a", "b")
		run.Job("e2e").Fail("Test", "error: no network")
		r.look("failed!", fmt.Sprintf("\nRerun: gh run rerun --job %d --repo me/app # once the run has ended\n", run.Job("e2e").ID))

		run.End("failure") // --failed would also run the job that has failed in another way
		r.look("failed!", fmt.Sprintf("\nRerun: gh run rerun --job %d --repo me/app\n", run.Job("a").ID))

		run.Rerun()
		run.End("failure")
		r.look("failed!", fmt.Sprintf("\nRerun: gh run rerun %d --failed --repo me/app\n", run.ID))

		run.Rerun()
		run.Job("e2e").Fail("Test", "error: no network")
		run.End("failure")
		r.look("failed!", fmt.Sprintf("\nRerun CI / e2e: gh run rerun --job %d ", run.Job("e2e").ID), "\nRerun CI / a: ")
	})
}

// Rules: WATCH-7.3
func TestOddFailureAmongManyIsQuoted(t *testing.T) {
	for _, c := range []struct {
		jobs    int
		oddStep string
	}{{20, "Test"}, {60, "Build"}} {
		simulate(t, func(r *rig) {
			var names []string
			for i := range c.jobs {
				names = append(names, fmt.Sprintf("test (%d)", i))
			}
			run := r.repo.Run("fix", "CI", names...)
			for i, name := range names[:c.jobs-1] {
				run.Job(name).Fail("Test", []string{"error: no network", "error: no network", "error: disk full", "error: no memory"}[i%4])
			}
			run.Job(names[c.jobs-1]).Fail(c.oddStep, "--- FAIL: TestOnlyHere")
			r.look("failed!", "no network", "TestOnlyHere")
		})
	}
}

// Rules: WATCH-7.1
func TestSlowLogsLeaveTheExcerptsThatWereRead(t *testing.T) {
	simulate(t, func(r *rig) {
		run := r.repo.Run("fix", "CI", "a", "b", "c", "d")
		for _, name := range []string{"a", "b", "c", "d"} {
			output := "error: the first of " + name
			for line := range 200 {
				output += fmt.Sprintf("\nerror %d in %s", line, name)
			}
			run.Job(name).Fail("Test", output)
		}
		r.answer("/logs", func(req *http.Request) (*http.Response, error) {
			time.Sleep(12 * time.Second) // on the fake clock
			return r.hub.RoundTrip(req)
		})
		r.look("failed!", "the first of a", "the first of b")
	})
}
