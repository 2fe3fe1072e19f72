package cli

import (
	"context"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// Place returns where hosts look for their settings: in the home folder or, if project is set, in
// the repository of the working directory.
func (env *Env) Place(project bool) (settings.Place, error) {
	home, err := env.hostsHome()
	if err != nil {
		return settings.Place{}, err
	}
	folder, err := os.Getwd()
	if err != nil {
		return settings.Place{}, &domain.Error{Code: domain.IO, Text: "the working directory is not known", Err: err}
	}
	return settings.Place{Home: home, Folder: git.ProjectRoot(folder), Project: project, Getenv: env.Getenv}, nil
}

// hostsHome returns the home folder in which hosts look for their settings. It prefers the variable
// HOME, whereas the database's location is based on the home folder of the user's account.
func (env *Env) hostsHome() (string, error) {
	if folder := env.Getenv("HOME"); filepath.IsAbs(folder) {
		return folder, nil
	}
	return home.Folder()
}

// Sessions returns the registry of the sessions that use the database. That is the database that
// was last opened, or else the configured one.
func (env *Env) Sessions() *session.Registry {
	database := env.Database
	if database == "" {
		_, database, _ = env.Configuration() // the command reports that error when it opens the database
	}
	folder, _ := env.hostsHome() // without one, no session is recorded
	sessions := session.Open(folder, env.LocalPath(database), address.Is(database))
	sessions.Release, sessions.Lookup = env.Version, env.Lookup
	compile := func(text string) error {
		_, err := env.Expressions().Query(text)
		return err
	}
	sessions.Sources.ReadFile = func() source.File { return config.ReadSources(env.userHome, compile) }
	return sessions
}

// ServedSubscriber returns the subscriber for whom h delivers mail in the current project, through
// a hook that init has installed. It returns "" if there is no such hook. If there is one, the
// hooks of the host's plugin do nothing (SETUP-10).
func (env *Env) ServedSubscriber(h host.Host) (who string) {
	place, err := env.Place(false)
	if err != nil {
		return ""
	}
	return settings.For(h).ServedSubscriber(place)
}

// YieldsToOtherHook reports whether the running hook should do nothing, because another hook
// delivers the mail. plugin says that the running hook belongs to the host's plugin. A hook that
// init has installed takes precedence over the plugin's, and a hook in the project's settings takes
// precedence over one in the user's (SETUP-10, SES-6).
func (env *Env) YieldsToOtherHook(h host.Host, plugin bool) bool {
	if plugin {
		return env.ServedSubscriber(h) != ""
	}
	place, err := env.Place(false)
	return err == nil && settings.For(h).Overridden(place, env.Args)
}

// WaiterArgs returns the arguments of the hook that waits for mail beside the running hook, which pulls.
// It returns nil if the host runs none.
func (env *Env) WaiterArgs(h host.Host, plugin bool) []string {
	place, err := env.Place(false)
	if err != nil {
		return nil
	}
	return settings.For(h).WaiterArgs(place, env.Args, plugin)
}

// StartLook starts one poll of the closed sessions' branches if that is due, and reports whether it has.
// It starts none from an agent's shell, which may be a sandbox (WATCH-14.6).
func (env *Env) StartLook(ctx context.Context) bool {
	self, err := os.Executable()
	if err != nil {
		return false
	}
	command := append([]string{self, "watch", "--sessions", "--once"}, env.GlobalFlags()...)
	return !env.IsInAgent() && env.Sessions().StartLook(ctx, command)
}

// ConnectedHost returns the first host whose hooks or plugin deliver this database's mail in the
// working folder. ok is false if there is none.
func (env *Env) ConnectedHost() (h settings.Settings, ok bool) {
	place, err := env.Place(false)
	if err != nil {
		return h, false
	}
	_, database, _ := env.Configuration() // the command has reported that error
	for _, h := range settings.All() {
		for _, place := range []settings.Place{place, place.ForProject()} {
			hook := h.Check(place, settings.Expected{})
			if _, ofHook, _ := env.WithFlags(hook.Flags).Configuration(); hook.InPlace && Label(ofHook) == Label(database) {
				return h, true
			}
		}
	}
	return h, false
}
