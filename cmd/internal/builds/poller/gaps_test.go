package poller

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// Rules: WATCH-5.9
func TestServersReasonReachesOnlyThePerson(t *testing.T) {
	simulate(t, func(r *rig) {
		r.answer("/me/app", respond(403, text(`{"message":"Your address is not allowed, `+githubtest.Token+`"}`)))
		r.fails(`github.com says: "Your address is not allowed, ***"`)
		if r.expect("unreachable"); strings.Contains(fmt.Sprint(r.stored(), r.states("")), "not allowed") {
			r.Error("the reason is stored")
		}
	})
}

// Rules: WATCH-5.16
func TestRepositoryWithoutPullRequestsIsWatched(t *testing.T) {
	simulate(t, func(r *rig) {
		r.hub.Intercept(func(w http.ResponseWriter, req *http.Request) bool {
			if req.URL.Path != "/repos/me/app" {
				return false
			}
			fmt.Fprint(w, `{"full_name":"me/app","default_branch":"main","has_pull_requests":false}`)
			return true
		})
		r.answer("/pulls", respond(404, text("{}")))
		r.repo.Run("fix", "CI", "test").End("failure")
		r.look("failed!")
	})
}

// Rules: WATCH-13.2
func TestUnreadRulesOfABlockedPullRequestAreNoPass(t *testing.T) {
	for _, status := range []int{200, 403, 404, 500} {
		for _, path := range []string{"/app/branches/main", "/rules/branches/main"} {
			simulate(t, func(r *rig) {
				r.repo.Pull(r.repo, "fix", "me").SetMergeable(githubtest.Blocked)
				r.repo.Run("fix", "CI", "test").End("success")
				r.answer(path, respond(status, text("{}")))
				r.fails(path)
				r.summary("{incomplete ")
			})
		}
	}
}

// Rules: WATCH-8.8
func TestPrivateMemberIsQuotedOnceTheAccessCanBeRead(t *testing.T) {
	for _, status := range []int{200, 403, 500} {
		simulate(t, func(r *rig) {
			pull := r.repo.Pull(r.repo, "fix", "me")
			r.repo.Permit("bob", "write")
			r.look("")
			review := pull.Review("bob")
			review.Comment("a.go", 1, "Close it.")
			review.Submit("COMMENTED", "It leaks.")
			r.answer("/permission", respond(status, text("{}")))
			r.runFor(time.Minute)
			r.expect("review", "not quoted yet")
			r.transport = r.hub
			r.look("review!", "It leaks.", "Close it.")
		})
	}
}

// Rules: WATCH-2.5
func TestExplanationSaysWhyARedRunWakesNobody(t *testing.T) {
	simulate(t, func(r *rig) {
		r.watch("me/app", "fix", "main", "unpushed", "web")
		r.repo.Status(r.repo.Push("web", "me"), "lint", "failure", "")
		r.repo.Run("fix", "CI", "test").End("failure")
		r.repo.Run("fix", "CI", "test").End("success")
		r.repo.RunFor("push", "fix", "Docs", "links").End("failure")
		time.Sleep(time.Minute)
		r.repo.RunFor("workflow_dispatch", "fix", "Docs", "links").By("me").End("success")
		r.repo.RunFor("schedule", "fix", "Nightly", "test").End("failure")
		r.repo.RunFor("schedule", "fix", "Nightly", "test").End("failure")
		r.repo.Status(r.repo.Push("main", "ann"), "scan", "failure", "")

		var outcomes []builds.Outcome
		p := r.start(true)
		p.Polled = func(o builds.Outcome) { outcomes = append(outcomes, o) }
		pollErr := p.run(r.Context())
		paragraphs, err := r.service.Builds.Explain(r.Context(), outcomes)
		if pollErr != nil || err != nil {
			r.Fatal(pollErr, err)
		}
		r.contains(paragraphs[0], "passed: CI / test", "waits for: nothing", "heard by:  no agent", `Nightly (red), 2 times, because the event "schedule"`)
		r.contains(paragraphs[1], "Failed: scan", "wakes nobody, because others work on this branch")
		r.contains(paragraphs[2], "no such branch")
		r.contains(paragraphs[0], "CI (red), because a later run", "Docs / links (red), because a later run")
		r.contains(paragraphs[3], "but none hears of the branch", "waits for: user")
	})
}

// Rules: WATCH-5.8, WATCH-5.15
func TestEachFailedRequestIsNamedOnce(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.Pull(r.repo, "fix", "me")
		r.answer("/comments", respond(500, text("{}")))
		r.fails("pulls/1/comments")
		if len(r.notes) != 1 || !strings.Contains(r.notes[0], "issues/1/comments") {
			r.Errorf("the notes are %q", r.notes)
		}
	})
}

// Rules: WATCH-13.2
func TestFreePlansRefusalOfRulesIsNoTrouble(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.Pull(r.repo, "fix", "me")
		r.answer("/rules/branches/main", respond(403, text(`{"message":"Upgrade to GitHub Pro to enable this feature."}`)))
		if r.look(""); len(r.notes) > 0 {
			r.Errorf("the notes are %q", r.notes)
		}
	})
}
