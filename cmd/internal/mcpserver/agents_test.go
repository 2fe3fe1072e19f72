package mcpserver

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: SES-8.12
func TestAgentsNotesTheBuildsOfClosedSessions(t *testing.T) {
	h := newHouse(t, "reviewer").connect()
	if got := h.good("agents", args{}); got != `{"agents":[]}` {
		t.Errorf("without sessions, the result is %s", got)
	}

	records, folder := h.deps.Service.Sessions.Records, t.TempDir()
	var pushes rules.ClosedPushes
	for _, build := range []struct{ branch, summary string }{
		{"red", `{"checks":"failed","failed":["CI / test"],"head":"abc"}`},
		{"slow", `{"checks":"pending","head":"abc"}`},
		{"green", `{"checks":"passed","head":"abc"}`},
	} {
		branch := session.Upstream{Server: "github.com", Repo: "me/app", Branch: build.branch}
		pushes = append(pushes, rules.ClosedPush{
			Upstream: branch, PushedAt: time.Now().Unix(), Commit: "abc", State: rules.Concluded,
			Agent: "fixer", AgentHost: "claude-code", Folder: folder,
		})
		_, err := h.inbox.CommitState(t.Context(), app.StateChange{
			Name: builds.BranchPrefix + builds.BranchKey(branch), Keep: time.Hour,
			Data: func([]int64) ([]byte, error) { return []byte(build.summary), nil },
		})
		h.must(err)
	}
	h.must(records.EditClosedPushes(t.Context(), func(rules.ClosedPushes) rules.ClosedPushes { return pushes }))
	h.must(records.WithLock(t.Context(), func(context.Context) error {
		return records.CloseSession(&session.Record{Key: "one", Name: "fixer", Host: "claude-code", Folder: folder})
	}))

	want := []string{
		"checks have failed on red of me/app (CI / test), and fixer is closed; start claude-code on that branch in " + folder,
		"fixer has pushed slow of me/app and is closed, and tundish has not seen the checks end; run tundish watch --once",
	}
	if got := h.notesOf("agents", args{}); !slices.Equal(got, want) {
		t.Errorf("the notes are %q, want %q", got, want)
	}
}
