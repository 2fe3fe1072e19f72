package cli

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/session/git"
	"github.com/tundish-go/tundish/internal/setup/settings"
)

// Place returns where hosts look for their files: in the home folder, or with project in
// the repository of the working directory. Unlike the database, these files follow HOME.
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

func (env *Env) hostsHome() (string, error) {
	if folder := env.Getenv("HOME"); filepath.IsAbs(folder) {
		return folder, nil
	}
	return home.Folder()
}

// Sessions returns the registry of the sessions that use the database: the one that was
// opened last, or else that of the configuration.
func (env *Env) Sessions() *session.Registry {
	database := env.Database
	if database == "" {
		_, database, _ = env.Configuration() // the command reports that error when it opens the database
	}
	folder, _ := env.hostsHome() // without one, no session is recorded
	sessions := session.Open(folder, env.LocalPath(database), address.Is(database))
	sessions.Release = env.Version
	return sessions
}

// Served returns for whom a hook that init has installed reads the mail of this folder's
// sessions; empty if none does. The hooks of a plugin have nothing to do then (SETUP-10).
func (env *Env) Served(h host.Host) (who string) {
	place, err := env.Place(false)
	if err != nil {
		return ""
	}
	return settings.For(h).ServedSubscriber(place)
}

// Yields reports whether a hook leaves the mail to another one: the plugin's to that of init,
// and the user's to the project's (SETUP-10, SES-6).
func (env *Env) Yields(h host.Host, plugin bool) bool {
	if plugin {
		return env.Served(h) != ""
	}
	place, err := env.Place(false)
	return err == nil && settings.For(h).Overridden(place, env.Args)
}

// PollCommand returns the command that runs tundish watch for the open sessions (WATCH-1).
func (env *Env) PollCommand() []string {
	self, _ := os.Executable() // or else the one on the PATH
	return append([]string{cmp.Or(self, "tundish"), "watch", "--sessions"}, env.GlobalFlags()...)
}
