package agentcmd

import (
	"cmp"
	"context"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/config"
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

// approveHosts accepts the watch.hosts of a configuration in a project as they are now, and shows
// them (WATCH-3.7).
func (s *setup) approveHosts(ctx context.Context) error {
	hosts := s.env.HostsOfProject()
	if hosts == nil || s.remove {
		return nil
	}
	var servers []string
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		servers = append(servers, domain.Escape(cmp.Or(hosts[name], name)))
	}
	file, _ := s.env.ConfigurationFile() // it was read
	s.env.Note("a sandbox can write %s, so sessions use its watch.hosts only as they are now; your GitHub token may go to %s",
		cli.Label(file), strings.Join(servers, ", "))
	return s.env.ApproveHosts(ctx, hosts)
}

// reviewApps returns the logins of well-known apps that review pull requests.
func reviewApps() []string {
	return []string{
		"chatgpt-codex-connector[bot]", "claude[bot]", "coderabbitai[bot]", "copilot-pull-request-reviewer[bot]",
		"cursor[bot]", "devin-ai-integration[bot]", "gemini-code-assist[bot]", "greptile-apps[bot]",
	}
}

// offerTrust asks on a terminal whether to trust the review apps, when a user first turns
// --github on. With --print, it shows what a yes would change (WATCH-1.4).
func (s *setup) offerTrust(plans []*hostPlan) {
	settings, _, err := s.env.Configuration()
	if err != nil || !s.github || s.yes || !s.env.CanAsk() || settings.Watch.Trust != nil || s.watchedBefore() {
		return
	}
	apps := strings.Join(reviewApps(), ", ")
	path, _ := s.env.ConfigurationFile() // it was just read
	change, err := agent.Edit(path, func(text []byte) ([]byte, error) { return config.WithTrust(text, reviewApps()) })
	switch {
	case err != nil || change.Writable() != nil:
		plans[0].note("init cannot change " + path + "; to hear review apps, list them there in watch.trust: " + apps)
	case s.print:
		_, _ = io.WriteString(s.env.Stderr, "init would ask whether to trust review apps, with this change:\n"+change.Diff())
	case s.env.Confirm(false, "Should agents hear these review apps: %s (watch.trust: an app can repeat what strangers wrote)?", apps) == nil:
		plans[0].changes = append(plans[0].changes, change)
	}
}

// watchedBefore reports whether a hook of the user or the project has --github already.
func (s *setup) watchedBefore() bool {
	user := s.place
	user.Project = false
	return slices.ContainsFunc(agent.Configurable(), func(name string) bool {
		host, _ := agent.Find(name)
		return slices.Contains(append(agent.Check(host, user, "").Recipes, agent.Check(host, s.place, "").Recipes...), recipes.Watch)
	})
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
