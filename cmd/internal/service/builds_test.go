package service

import (
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
)

// Rules: SEE-1.10
func TestTheJSONOfABranchHasItsChecksAndItsWait(t *testing.T) {
	b := builds.BranchStatus{SeenAt: 20, Wait: waiting.Wait{For: waiting.User, Reason: waiting.Ready, Since: 10, Text: "ready", Command: "merge"}}
	b.Upstream, b.Closed.Agent = session.Upstream{Server: "github.com", Repo: "me/app", Branch: "fix"}, "app.claude"
	b.Checks, b.Pull, b.PullState = "passed", 7, "open"
	const want = `{"agent":"app.claude","host":"github.com","repo":"me/app","branch":"fix","checks":"passed","pull":7,"pull_state":"open",` +
		`"waits_for":"user","reason":"ready","since":10,"text":"ready","next":"merge","seen_at":20}`
	if got := domain.JSON(BranchInfoOf(b)); got != want {
		t.Errorf("got %s", got)
	}
}
