package poller

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// Rules: SEE-10.2, SEE-10.4
func TestABaseCostsRequestsOnlyWhileTheUserHasWorkOnIt(t *testing.T) {
	simulate(t, func(r *rig) {
		o := newOffice(r, 0)
		o.watcher.User = r.service.Sessions.Person()
		task := o.add("topic/1")
		o.build(task)
		task.pull.Close()
		o.buildMain(false)
		o.expectNoise(1, 0, "has waited for you")
		expectNoRequest := func() {
			r.Helper()
			o.hub.Intercept(func(_ http.ResponseWriter, req *http.Request) bool {
				if address := req.URL.String(); strings.Contains(address, "/branches/main") || strings.Contains(address, r.repo.Head("main")) {
					r.Errorf("the base is read: %s", address)
				}
				return false
			})
			for _, fails := range []bool{true, false} {
				r.repo.Push("main", "ann")
				o.buildMain(fails)
				o.expectNoise(0, 0)
			}
			o.hub.Intercept(nil)
		}
		expectNoRequest()

		for range 2 { // the second time, it is repaired and broken again between two polls
			commit := r.pushByHand(task.agent.Folder)
			o.buildMain(true)
			o.expectNoise(1, 0, "main of me/app has failed since your push of "+commit[:7]+" (CI / test)")
			r.repo.Push("main", "ann")
			o.buildMain(false)
		}
		o.expectNoise(0, 0)
		expectNoRequest()
	})
}

// Rules: SEE-4.11
func TestABaseThatIsRepairedAndBrokenBetweenTwoPollsIsNotifiedAgain(t *testing.T) {
	simulate(t, func(r *rig) {
		o := newOffice(r, 0)
		r.repo.Protect("test")
		o.buildMain(true)
		o.build(o.add("topic/1"))
		o.build(o.add("topic/2"))
		o.expectNoise(1, 2)
		for _, fails := range []bool{false, true} {
			r.repo.Push("main", "ann")
			o.buildMain(fails)
		}
		o.expectNoise(1, 0, "as they do on main (and 1 more)")
		r.repo.Push("main", "ann")
		o.buildMain(true)
		o.expectNoise(0, 0)
	})
}

// Rules: SEE-10.6
func TestAMergeThatFailedBeforeAnyPollWakesNoAgentOnItsBase(t *testing.T) {
	simulate(t, func(r *rig) {
		o := newOffice(r, 0)
		o.buildMain(false)
		task := o.add("topic/1")
		o.build(task)
		task.agent.Upstream.Branch = "main"
		o.edit(func() error { return r.service.Sessions.Records.Save(task.agent) })
		o.expectNoise(1, 0)

		task.pull.Merge()
		o.buildMain(true)
		o.expectNoise(1, 0, "since its merge")
	})
}

// Rules: SEE-9.6, SEE-9.7
func TestALayerOfAStackFollowsTheRulesOfItsBase(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.Protect("test")
		r.repo.Push("lower", "me")
		r.repo.Pull(r.repo, "lower", "me")
		upper := r.repo.Pull(r.repo, "fix", "me")
		upper.SetBase("lower")
		r.repo.Run("fix", "CI", "lint").End("success")
		r.repo.Check(r.repo.Head("fix"), "graphite-app", "Graphite / mergeability_check")
		r.contains(r.storedVerdict().Text("here"), "passed: CI / lint. Waiting for the pull request below: Graphite")

		upper.SetStack()
		r.contains(r.storedVerdict().Text("here"), "Required, but not reported: test")
	})
	simulate(t, func(r *rig) {
		o := newOffice(r, 0)
		task := o.add("topic/1")
		o.build(task)
		task.pull.SetStack()
		o.expectNoise(1, 0)
		if branches, _, _ := r.service.Builds.Report(r.Context()); !branches[0].Wait.OffersMerge || !branches[0].Wait.IsLink() {
			r.Errorf("got %+v", branches[0].Wait)
		}
		task.pull.Review("ann").Submit("APPROVED", "")
		task.pull.SetMergeable(githubtest.Behind)
		o.poll(time.Minute)
		r.contains(fmt.Sprint(r.stored()), "requires a rebase")
	})
}

// Rules: SEE-9.8
func TestACheckThatTheTokenCannotReadHoldsTheOfferBack(t *testing.T) {
	simulate(t, func(r *rig) {
		o := newOffice(r, 0)
		r.repo.RefuseChecks(true)
		task := o.add("topic/1")
		o.build(task)
		task.pull.SetMergeable(githubtest.Unstable)
		o.expectNoise(1, 0, "a check that the token cannot read has not passed")
		task.pull.SetMergeable(githubtest.Clean)
		o.expectNoise(1, 0, "no visible check is red")
	})
}

// Rules: WATCH-5.17
func TestAWaitTimerNeedsNoApproval(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.Run("fix", "Deploy", "staging").WaitForTimer()
		if got := r.storedVerdict(); len(got.Running) != 1 || len(got.Waiting)+len(got.Cancelled) > 0 {
			r.Errorf("got %+v", got)
		}
		r.expect("")
	})
}
