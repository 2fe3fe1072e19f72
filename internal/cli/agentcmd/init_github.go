package agentcmd

import (
	"cmp"
	"context"
	"os/exec"
	"slices"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/recipes"
)

const githubCost = "while sessions are open, tundish reads GitHub with the login of gh"

// hasGitHubLogin reports whether tundish watch would find a token. It does not read that of
// gh, and asks no server.
func hasGitHubLogin(ctx context.Context, env *cli.Env) bool {
	for _, name := range []string{"GH_TOKEN", "GITHUB_TOKEN", "GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN"} {
		if env.Getenv(name) != "" {
			return true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return exec.CommandContext(ctx, cmp.Or(env.Getenv("GH_PATH"), "gh"), "auth", "token").Run() == nil
}

// tellGitHub says what --github does, and what it still needs (WATCH-1).
func tellGitHub(ctx context.Context, env *cli.Env) {
	env.Print("each session hears of builds and reviews on its branch; %s\n", githubCost)
	if !hasGitHubLogin(ctx, env) {
		env.Print("  to do: run gh auth login, or set GH_TOKEN (no login for GitHub was found)\n")
	}
}

// unwatch stops the polling for a host's open sessions if its hook has lost --github. They may
// never run a hook again.
func (s *setup) unwatch(ctx context.Context, p *hostPlan) {
	if !slices.Contains(p.before.Recipes, recipes.Watch) || slices.Contains(agent.Check(p.host, s.place, "").Recipes, recipes.Watch) {
		return
	}
	if err := s.env.WithFlags(p.before.Flags).Sessions().Unwatch(ctx, p.host.Name); err != nil {
		s.env.Note("GitHub is read until the open sessions of %s end: %v", p.host.Title, err)
	}
}
