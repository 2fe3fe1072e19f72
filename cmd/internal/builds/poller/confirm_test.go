package poller

import (
	"slices"
	"strings"
	"testing"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: WATCH-3.6
func TestAskingForAHeadPublishesNothing(t *testing.T) {
	simulate(t, func(r *rig) {
		head, p := r.repo.Push("pay", "me"), r.start(false)
		for branch, want := range map[session.Upstream]rules.Confirmation{
			{Server: "github.com", Repo: "me/app", Branch: "pay"}:   {RealServer: "github.com", Answered: true, Head: head},
			{Server: "github.com", Repo: "me/app", Branch: "never"}: {RealServer: "github.com", Answered: true},
			{Server: "-unknown", Repo: "me/app", Branch: "pay"}:     {RealServer: "-unknown", Unwatched: true},
		} {
			if got := p.confirmPush(r.Context(), branch); got != want {
				r.Errorf("the answer for %v is %+v, want %+v", branch, got, want)
			}
		}
		if len(r.news) > 0 {
			r.Errorf("it has published %v", r.news)
		}
	})
}

// Rules: WATCH-3.6
func TestAPushThatCannotBeConfirmedWithoutALoginNeedsTheUser(t *testing.T) {
	simulate(t, func(r *rig) {
		delete(r.env, "GH_TOKEN")
		if answer := r.start(false).confirmPush(r.Context(), r.branches[0]); answer.Answered {
			r.Fatalf("the answer is %+v", answer)
		}
		_, needs, err := r.service.Builds.Report(r.Context())
		if err != nil || len(needs) != 1 || !strings.Contains(needs[0].Text, "access is refused") {
			r.Errorf("the user is told %v, %v", needs, err)
		}
	})
}

// Otherwise the failure would wake the session that pushed the previous commit.
// Rules: SES-9.11
func TestAPushDuringARoundIsAssignedBeforeItsFailureIsMailed(t *testing.T) {
	simulate(t, func(r *rig) {
		r.look("")
		var mailAtSearch []int
		r.onSearch = func() { mailAtSearch = append(mailAtSearch, len(r.stored())) }
		r.before("/branches/fix", func() {
			r.repo.Push("fix", "me")
			r.repo.Run("fix", "CI", "test").Job("test").Fail("Run tests", "--- FAIL: TestLogin")
		})
		r.look("failed!")
		if !slices.Equal(mailAtSearch, []int{0}) {
			r.Errorf("the searches began with %v items of mail, want one search before the first", mailAtSearch)
		}
	})
}
