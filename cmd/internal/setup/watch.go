package setup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/awake"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// HasGitHubLogin reports whether tundish watch would find a GitHub token, in the environment or
// through gh. It discards the token that gh prints, and contacts no server.
func HasGitHubLogin(ctx context.Context, lookup searchpath.Lookup, getenv func(string) string) bool {
	for _, name := range []string{"GH_TOKEN", "GITHUB_TOKEN", "GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN"} {
		if getenv(name) != "" {
			return true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return lookup.Command(ctx, cmp.Or(getenv("GH_PATH"), "gh"), "auth", "token").Run() == nil
}

// watchesBuilds reports whether a hook was installed with --watch.
func watchesBuilds(hook settings.Report) bool { return slices.Contains(hook.Recipes, recipes.Watch) }

// approveServers approves the servers that watch.hosts currently lists, if the configuration
// file is inside a project, where a sandbox could change it. It adds a warning that names those
// servers, because the poller may then send the user's token to them (WATCH-3.7).
func (plan *Plan) approveServers(ctx context.Context, report *Report) error {
	db := plan.deps.DatabaseAt(plan.deps.Database.GlobalFlags()) // it reads the file again, which init may have changed
	hosts := db.ServersOfProject()
	if hosts == nil {
		return nil
	}

	var servers []string
	for _, name := range hosts.Names() {
		server := cmp.Or(hosts[name].API, name)
		if file := hosts[name].TokenFile; file != "" {
			server += " (with the content of " + file + ")"
		}
		servers = append(servers, domain.Escape(server))
	}

	file, _ := db.ConfigurationFile() // cannot fail, because ServersOfProject has read the file
	report.Warnings = append(report.Warnings, fmt.Sprintf(
		"a sandbox can write %s, so sessions use its watch.hosts only as they are now; your token may go to %s",
		address.FullLabel(file), strings.Join(servers, ", ")))
	return db.ApproveServers(ctx, hosts)
}

// stopPolling stops the polling for a host's open sessions, if init has just removed
// --watch from the host's hook. This cannot be left to the sessions, because they may never run a
// hook again.
func (plan *Plan) stopPolling(ctx context.Context, o *Outcome) {
	if !watchesBuilds(o.Before) || watchesBuilds(o.Host.Check(plan.Request.Place, settings.Expected{})) {
		return
	}
	if err := plan.deps.DatabaseAt(o.Before.Flags).Sessions().Unwatch(ctx, o.Host.Name); err != nil {
		o.warn(fmt.Sprintf("tundish goes on polling until the open sessions of %s end: %v", o.Host.Title, err))
	}
}

// ReviewApps returns the logins of well-known apps that review pull requests.
func ReviewApps() []string {
	return []string{
		"chatgpt-codex-connector[bot]", "claude[bot]", "coderabbitai[bot]", "copilot-pull-request-reviewer[bot]",
		"cursor[bot]", "devin-ai-integration[bot]", "gemini-code-assist[bot]", "greptile-apps[bot]",
	}
}

// AnyHostWatchesBuilds reports whether any host already has a hook with --watch, in the user's
// files or in those that p selects.
func AnyHostWatchesBuilds(p settings.Place) bool {
	return slices.ContainsFunc(settings.All(), func(h settings.Settings) bool {
		return watchesBuilds(h.Check(p.ForUser(), settings.Expected{})) || watchesBuilds(h.Check(p, settings.Expected{}))
	})
}

// trustIsUndecided reports whether the configuration has no watch.trust and no hook has --watch
// yet. Only then does init offer to trust the review apps, so it asks just when --watch is first
// turned on (WATCH-1.4).
func trustIsUndecided(db Database, p settings.Place) bool {
	configuration, _, err := db.Configuration()
	return err == nil && configuration.Watch.Trust == nil && !AnyHostWatchesBuilds(p)
}

// PlanTrust returns the change that lists the review apps in watch.trust, or nil if the configuration cannot
// be changed.
func PlanTrust(db Database) *settings.Change {
	change, _ := planConfiguration(db, nil, true)
	return change
}

// keepsAwake reports whether the poller would keep this machine awake. If it would try in vain, refusal says
// why (WATCH-16.4).
func (d Deps) keepsAwake(ctx context.Context) (keeps bool, refusal error) {
	configuration, _, _ := d.Database.Configuration() // without one, the defaults apply
	program := awake.Program(d.Getenv)
	if program == "" || configuration.Watch.AwakeLimit() == 0 {
		return false, nil
	}
	refusal = awake.Try(ctx, program)
	return refusal == nil, refusal
}
