package cli

import (
	"context"
	"maps"
	"path/filepath"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// CheckServersApproved returns an error if a sandboxed agent may have changed watch.hosts, the list
// of servers to which the poller sends the user's tokens. It assumes so if the list comes
// from a configuration file in a project, and differs from the list that init has approved
// (WATCH-3.7).
func (env *Env) CheckServersApproved() error {
	servers := env.ServersOfProject()
	if servers == nil {
		return nil
	}
	if maps.Equal(env.Sessions().Servers().ApprovedServers(), servers.Approval()) {
		return nil
	}
	file, _ := env.ConfigurationFile() // it was read
	return &domain.Error{
		Code:   domain.Invalid,
		Text:   "watch.hosts in " + Label(file) + " is not what init has seen, and a sandbox can write that file",
		Remedy: "the user must check that these servers may get their tokens, and run the init command again",
	}
}

// ApproveServers records that the poller may send the user's token to these servers.
func (env *Env) ApproveServers(ctx context.Context, servers forges.Servers) error {
	return env.Sessions().Servers().ApproveServers(ctx, servers.Approval())
}

// ServersOfProject returns watch.hosts if it is set in a configuration file within a project, and
// otherwise nil.
func (env *Env) ServersOfProject() forges.Servers {
	settings, _, _ := env.Configuration() // the command reports its error
	if len(settings.Watch.Hosts) == 0 || !env.configurationInProject() {
		return nil
	}
	return settings.Watch.Hosts
}

// configurationInProject reports whether the file in --config is inside a git worktree or the
// folder of an open session. It checks both the path and the target of any link. The home folder
// does not count as a project, even if it is under version control.
func (env *Env) configurationInProject() bool {
	if env.global.config == "" {
		return false
	}
	file, _ := env.ConfigurationFile() // it was read
	file, _ = syspath.Abs(file)
	if own, _ := env.UserFile(); file == own {
		return false
	}

	sessions := env.Sessions()
	var projects []string
	for _, s := range sessions.Living() {
		projects = append(projects, s.Folder)
	}
	paths := []string{file, filepath.Join(git.Resolve(filepath.Dir(file)), filepath.Base(file)), git.Resolve(file)}
	for _, path := range paths {
		if root := git.ProjectRoot(path); git.Resolve(root) != git.Resolve(file) { // outside a worktree, root is the file itself
			projects = append(projects, root)
		}
	}

	for _, project := range projects {
		if project == "" || settings.Within(sessions.Home, project) {
			continue
		}
		for _, path := range paths {
			if settings.Within(path, project) {
				return true
			}
		}
	}
	return false
}

// RestartPoller ends the sessions' poller, and starts the next. In an agent's shell, whose sandbox a poller
// must not inherit, it leaves that to the hooks.
func (env *Env) RestartPoller(ctx context.Context) error {
	var launch session.Launch
	if !env.IsInAgent() {
		launch = env.Launch(env.Notifications)
	}
	return env.Sessions().RestartPoller(ctx, launch)
}
