package web

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SEE-4.4
func TestAnOldVerdictOfAnUnwatchedBranchDoesNotMeanThatAllIsWell(t *testing.T) {
	branch := session.Upstream{Server: "github.com", Repo: "me/app", Branch: "fix"}
	for want, recipes := range map[string][]string{
		"Your agents have what they need":                  {inbox.WatchQueue},
		"tundish does not see the builds of every session": nil,
	} {
		r := newRig(t)
		passed := func([]int64) ([]byte, error) { return []byte(`{"checks":"passed"}`), nil }
		_, err := r.inbox.CommitState(t.Context(), app.StateChange{Name: builds.BranchPrefix + builds.BranchKey(branch), Data: passed})
		r.must(err)
		record := &session.Record{
			Key: "key", Name: "app.claude", Host: "claude-code", Recipes: recipes,
			Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
		}
		record.Upstream = branch
		records := r.page.Sessions.Records
		r.must(records.WithLock(t.Context(), func(context.Context) error { return records.Save(record) }))
		r.sessions(map[string]session.Agent{
			"app.claude": {CanWake: true, Sessions: []session.Session{{Host: "claude-code", Branch: "fix", State: session.Idle, Upstream: branch}}},
		})

		if got := r.get("/"); !strings.Contains(got, want) {
			t.Errorf("with the recipes %q, the page lacks %q:\n%s", recipes, want, got)
		}
	}
}
