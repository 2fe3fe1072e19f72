package poller

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// Rules: WATCH-8.1
func TestOnlyTrustedAuthorsAreQuoted(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		r.repo.Associate("eve", "CONTRIBUTOR")
		r.repo.Permit("eve", "read")
		r.repo.Permit("private", "write")
		r.look("")
		for login, want := range map[string]string{"ann": "comment!", "private": "comment!", "Helper[bot]": "comment!", "me": "comment"} {
			p.Comment(login, "please look")
			r.look(want, login, "please look")
		}
		for _, login := range []string{"eve", "other[bot]", "helper", ""} {
			v := p.Review(login)
			v.Comment("UNSAID.go", 1, "UNSAID")
			v.Submit("APPROVED", "UNSAID")
			p.Comment(login, "UNSAID")
			r.look("review comment", login, "/pull/1", "watch.trust")
		}
		if all := fmt.Sprint(r.stored(), r.states("")); strings.Contains(all, "UNSAID") {
			r.Errorf("a stranger's words are stored: %s", all)
		}
	})
}

// Rules: WATCH-8.2, WATCH-5.1
func TestSubmittedReviewIsOneItem(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		old := p.Comment("ann", "before the first look")
		mine, hers := p.Review("me"), p.Review("ann")
		mine.Comment("b.go", 2, "use a map")
		line := hers.Comment("a.go", 7, "off by one")
		r.look("")
		hers.Submit("CHANGES_REQUESTED", "nearly")
		r.look("review!", "ann requested changes on pull request #1", "\n> nearly\n> a.go:7: off by one")
		line.Reply("me", "fixed")
		line.Edit("off by two")
		old.Edit("edited")
		hers.Dismiss()
		r.look("")
		r.before("/pulls/1/comments", func() { line.Reply("ann", "not yet") })
		r.look("review!", "a.go:7: not yet")
		mine.Submit("COMMENTED", "")
		r.look("review!", "b.go:2: use a map")
	})
}

// Rules: WATCH-5.1
func TestReviewAfterAFullPageIsFound(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		for range 100 {
			p.Review("ann").Submit("COMMENTED", "old")
		}
		r.look("")
		p.Review("ann").Submit("APPROVED", "")
		r.look("review!", "ann approved")
	})
}

// Rules: WATCH-5.1, WATCH-8.3
func TestPullRequestInTheParentIsFound(t *testing.T) {
	simulate(t, func(r *rig) {
		parent := r.hub.Repo("org/lib")
		fork := parent.Fork("me")
		fork.Push("fix", "me")
		p := parent.Pull(fork, "fix", "me")
		p.Comment("org", "long ago")
		p.Close()
		r.watch("me/lib", "fix")
		r.look("")
		time.Sleep(time.Hour)
		p.Reopen()
		p.Comment("org", "welcome back")
		p.Run("CI", "test").End("failure")
		p.SetMergeable(githubtest.Conflict)
		r.look("failed! comment! conflict!", "me/lib: ", "--repo org/lib", "welcome back", "conflict with main")
		r.summary("failed [CI / test] 1", "conflict")
		for _, m := range []githubtest.Mergeable{githubtest.Computing, githubtest.Conflict, githubtest.Clean} {
			p.SetMergeable(m)
			r.look("")
		}
		p.Merge()
		fork.DeleteBranch("fix")
		r.look("closed", "was merged into main")
		r.summary("[] 1", "merged")
	})
}

// Rules: WATCH-8.2
func TestCopilotHasTwoLogins(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		r.look("")
		v := p.Review(githubtest.Copilot)
		v.Comment("a.go", 1, "first")
		v.Comment("a.go", 2, "second")
		v.Submit("COMMENTED", "two findings")
		r.look("review!", "two findings\n> a.go:1: first\n> a.go:2: second")
	})
}

// Rules: WATCH-4.3
func TestBusyRepositoryKeepsNewsTimely(t *testing.T) {
	simulate(t, func(r *rig) {
		busy := func() (charged int) {
			for range 5 {
				time.Sleep(every)
				charged = r.hub.Counts().Charged
				r.repo.Push("other", "ann")
				r.look("")
			}
			return r.hub.Counts().Charged - charged
		}
		p := r.repo.Pull(r.repo, "fix", "me")
		for _, step := range []struct {
			do   func()
			want string
		}{
			{func() { p.Review("ann").Submit("APPROVED", "") }, "review!"},
			{func() { r.repo.Push("main", "ann"); p.SetMergeable(githubtest.Conflict) }, "conflict!"},
			{func() { r.repo.Push("fix", "me"); p.SetMergeable(githubtest.Clean) }, ""},
			{func() {
				r.repo.Push("main", "ann")
				r.look("") // GitHub has not begun its trial merge
				p.SetMergeable(githubtest.Computing)
				busy()
				p.SetMergeable(githubtest.Conflict)
			}, "conflict!"},
			{p.Close, "closed"},
			{func() { r.repo.Pull(r.repo, "fix", "me").Comment("ann", "again") }, "comment!"},
		} {
			if charged := busy(); charged != 0 {
				r.Errorf("before %q, a push to another branch costs %d requests", step.want, charged)
			}
			step.do()
			r.look(step.want)
		}
		r.answer("/issues/2", respond(403, text("{}")))
		busy()
		r.repo.Pull(r.repo, "fix", "me").Close()
		r.look("closed")
	})
}

// Rules: WATCH-8.5
func TestReviewWrittenIntoAPlaceholderIsNews(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		r.look("")
		c := p.Comment("helper[bot]", "reading")
		r.look("comment!", "reading")
		for _, text := range []string{"one of two files", "the lock is never released"} {
			c.Edit(text)
			r.runFor(100 * time.Second)
			r.expect("")
		}
		r.runFor(time.Minute)
		r.expect("comment!", "helper[bot] edited its comment on pull request #1", "never released")
		charged := r.hub.Counts().Charged
		r.runFor(10 * time.Minute)
		if r.expect(""); r.hub.Counts().Charged != charged || strings.Contains(r.states(""), "released") {
			r.Errorf("a settled edit costs %d requests, or is stored: %s", r.hub.Counts().Charged-charged, r.states(""))
		}
	})
}

// Rules: WATCH-8.4
func TestShortenedRemarksEndWithTheirCommand(t *testing.T) {
	simulate(t, func(r *rig) {
		p, long := r.repo.Pull(r.repo, "fix", "me"), strings.Repeat("word ", 999)
		r.look("")
		v := p.Review("ann")
		line := v.Comment("a.go", 1, long)
		v.Submit("COMMENTED", "")
		review := fmt.Sprint("gh api repos/me/app/pulls/1/reviews/", v.ID)
		r.look("review!", "Read all: "+review+" --jq .body; "+review+"/comments --paginate --jq '.[] | .path, .body'")
		r.before("/pulls/1/comments", func() { line.Reply("ann", long) })
		r.look("review!", "Read all: gh api repos/me/app/pulls/")
		c := p.Comment("ann", long)
		r.look("comment!", fmt.Sprintf("Read all: gh api repos/me/app/issues/comments/%d --jq .body", c.ID))
	})
}

// Rules: WATCH-12.1
func TestRemovalByTheMergeQueueIsNews(t *testing.T) {
	simulate(t, func(r *rig) {
		p := r.repo.Pull(r.repo, "fix", "me")
		r.repo.Push("other", "ann")
		other := r.repo.Pull(r.repo, "other", "ann")
		leave := func(login, want string, texts ...string) {
			r.Helper()
			r.look("")
			time.Sleep(time.Minute) // on the fake clock
			p.Dequeue(login)
			r.runFor(2 * time.Minute)
			r.expect(want, texts...)
		}
		p.Enqueue("CI", "lint", "test").Job("test").Fail("Build", "error: it broke")
		other.Enqueue("CI", "theirs").End("failure")
		leave(githubtest.MergeQueue, "dequeued!", "out of the merge queue", "\nCI / test failed in the queue", "Log: gh ", "error: it broke")
		p.Enqueue("CI", "test")
		leave("ann", "")
		p.Enqueue("CI", "test")
		leave(githubtest.MergeQueue, "dequeued!", "is not merged")
		p.Enqueue("CI", "test").End("success")
		p.Dequeue(githubtest.MergeQueue)
		r.look("")
		p.Merge()
		r.runFor(2 * time.Minute)
		r.expect("closed", "was merged")
	})
}

// Rules: WATCH-12.1
func TestRefusedEventsAreAskedForOnceAnHour(t *testing.T) {
	simulate(t, func(r *rig) {
		p, asked := r.repo.Pull(r.repo, "fix", "me"), 0
		r.answer("/events", func(req *http.Request) (*http.Response, error) {
			asked++
			return respond(403, text("{}"))(req)
		})
		r.look("")
		p.Comment("ann", "still heard")
		r.runFor(90 * time.Minute)
		if r.expect("comment!"); asked != 2 {
			r.Errorf("asked %d times", asked)
		}
	})
}
