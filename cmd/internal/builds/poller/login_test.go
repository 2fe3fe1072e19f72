package poller

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// Rules: SEE-4.3, SEE-4.4
func TestTroubleThatHidesAllBranchesIsOneFindingUntilItIsOver(t *testing.T) {
	for want, cause := range map[string]func(*rig){
		"GitHub refuses the login": func(r *rig) { r.hub.SetToken("another-made-up-token") },
		"there is no login":        func(r *rig) { delete(r.env, "GH_TOKEN") },
		"rate limit is reached":    func(r *rig) { r.hub.Throttle(3 * time.Minute) },
		"GitHub does not answer":   func(r *rig) { r.hub.Outage(502, 3*time.Minute) },
	} {
		simulate(t, func(r *rig) {
			r.repo.Push("feat", "me")
			r.watch("me/app", "feat")
			token := r.env["GH_TOKEN"]
			pollFor := func(length time.Duration) {
				p := r.start(false)
				p.User = inbox.FitName(home.Login(), inbox.MaxMailboxOwnerBytes)
				for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(every) { // on the clock of the bubble
					if _, err := p.round(r.Context()); err != nil {
						r.Fatal(err)
					}
				}
			}

			cause(r)
			pollFor(2 * time.Minute)
			if got := r.status(); strings.Count(got, "\n") != 1 || !strings.Contains(got, want) {
				r.Errorf("status says %q, want %q", got, want)
			}
			r.hub.SetToken(token)
			r.env["GH_TOKEN"] = token
			if pollFor(5 * time.Minute); r.status() != "" {
				r.Errorf("after %q, status says %q", want, r.status())
			}
			r.news = nil
		})
	}
}

// The rig has no sessions, so its findings are those that follow when the last session quits.
// Rules: SEE-4.3
func TestAWorkingLoginEndsTheAlertOfABranchThatWasLeft(t *testing.T) {
	refuse := func(r *rig) { r.hub.SetToken("another-made-up-token") }
	for name, c := range map[string]struct {
		cause        func(*rig)
		then         func(*rig, *poller) // changes the poller that follows, which has a valid login
		wantNotifies bool
	}{
		"it was refused":      {refuse, func(*rig, *poller) {}, false},
		"it was missing":      {func(r *rig) { delete(r.env, "GH_TOKEN") }, func(*rig, *poller) {}, false},
		"GitHub is down":      {refuse, func(r *rig, _ *poller) { r.hub.Outage(502, time.Minute) }, true},
		"another user polls":  {refuse, func(_ *rig, p *poller) { p.User = "other-" + p.User }, true},
		"one branch is named": {refuse, func(r *rig, p *poller) { p.Only = r.branches }, true},
	} {
		simulate(t, func(r *rig) {
			notifiesAfterRound := func(change func(*rig, *poller)) bool {
				p := r.start(false)
				p.User = inbox.FitName(home.Login(), inbox.MaxMailboxOwnerBytes)
				change(r, p)
				_, roundErr := p.round(r.Context())
				_, findings, err := r.service.Builds.Report(r.Context())
				if roundErr != nil || err != nil {
					r.Fatal(roundErr, err)
				}
				return slices.ContainsFunc(findings, func(f builds.Finding) bool { return f.Key == "github login" })
			}

			c.cause(r)
			if !notifiesAfterRound(func(*rig, *poller) {}) {
				r.Fatalf("%s: the login causes no notification", name)
			}
			r.hub.SetToken(githubtest.Token)
			r.env["GH_TOKEN"] = githubtest.Token
			r.repo.Push("feat", "me")
			r.watch("me/app", "feat")
			if got := notifiesAfterRound(c.then); got != c.wantNotifies {
				r.Errorf("%s: the login notifies: %t, want %t", name, got, c.wantNotifies)
			}
		})
	}
}
