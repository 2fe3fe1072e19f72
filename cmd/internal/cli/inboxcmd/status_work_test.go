package inboxcmd

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: SEE-1.7
func TestStatusHasARowForEachBranchAndEachOpenAgentWithoutOne(t *testing.T) {
	view := screen{env: cli.NewEnv(cli.Program{Getenv: func(string) string { return "" }}), size: cli.Size{Columns: 80, Rows: 24}}
	addAgent := func(name string, state session.State) {
		agent := service.Agent{Wake: session.Agent{Sessions: []session.Session{{State: state}}}}
		agent.Name = name
		view.Agents = append(view.Agents, agent)
	}
	addBranch := func(name string, owner rules.Assignment, summary builds.BranchSummary, wait waiting.Wait) {
		view.Branches = append(view.Branches, builds.BranchStatus{
			Name: name, WatchedBranch: builds.WatchedBranch{Assignment: owner, BranchSummary: summary}, Wait: wait,
		})
	}
	closed := func(agent string) rules.Assignment { return rules.Assignment{Closed: rules.ClosedPush{Agent: agent}} }

	addAgent("ann", session.Idle)
	ofAnn := rules.Assignment{Session: &rules.Session{Name: "ann"}}
	addBranch("login", ofAnn, builds.BranchSummary{Checks: "passed", Pull: 7}, waiting.Wait{For: waiting.User, Label: "approved"})
	addBranch("search", ofAnn, builds.BranchSummary{Checks: "pending"}, waiting.Wait{For: waiting.Checks})
	addAgent("bob", session.Idle)
	addAgent("cat", session.Closed)
	addBranch("docs", closed("cat"), builds.BranchSummary{Checks: "failed", Failed: []string{"test"}}, waiting.Wait{For: waiting.User})
	addAgent("dan", session.Closed)
	addBranch("merged", closed("dan"), builds.BranchSummary{Checks: "passed"}, waiting.Wait{For: waiting.Nothing})
	addAgent("eve", session.Closed)

	const want = `AGENT  STATE   BRANCH  PULL REQUEST  CHECKS
ann    idle    login   #7 approved   passed
ann    idle    search                pending
bob    idle
cat    closed  docs                  failed: test
closed, with no known work: dan, eve`
	if text, _ := view.size.Fit([]cli.Section{view.workSection(true)}, ""); strings.TrimSpace(text) != want {
		t.Errorf("the screen is:\n%s\nwant:\n%s", text, want)
	}
}
