package poller

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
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
