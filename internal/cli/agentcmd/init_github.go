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

// unwatchAfter returns a function to call when a host's hook may have changed. If the hook has
// lost --github, that stops the polling for its open sessions, which may never run a hook again.
func unwatchAfter(ctx context.Context, env *cli.Env, host agent.Host, place agent.Place) func() {
	before := agent.Check(host, place, "")
	return func() {
		if !slices.Contains(before.Recipes, recipes.Watch) || slices.Contains(agent.Check(host, place, "").Recipes, recipes.Watch) {
			return
		}
		if err := env.WithFlags(before.Flags).Sessions().Unwatch(ctx, host.Name); err != nil {
			env.Note("GitHub is read until the open sessions of %s end: %v", host.Title, err)
		}
	}
}
