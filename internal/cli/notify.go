package cli

import (
	"context"

	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/session/notifier"
	"github.com/tundish-go/tundish/internal/session/process"
)

// NotifySettings reads how the user wants to be notified. Only the user's own file counts: the one
// in --config may be in a project, where a sandbox can write it (NOTIFY-1).
func (env *Env) NotifySettings() (config.Notify, error) {
	settings, err := config.Load("", env.userHome)
	return settings.Notify, err
}

// UserFile returns the path of that file.
func (env *Env) UserFile() (string, error) { return config.UserFile(env.userHome) }

// userHome follows HOME beside --config, as the records of sessions do.
func (env *Env) userHome() (string, error) {
	if env.global.config != "" {
		return env.hostsHome()
	}
	return home.Folder()
}

// Notifications is NotifySettings for commands that go on without them. It reads no file twice.
func (env *Env) Notifications() config.Notify {
	settings, _, _ := env.Configuration() // the command reports its error
	if env.global.config != "" {
		settings.Notify, _ = env.NotifySettings() // doctor reports its error
	}
	return settings.Notify
}

// StartNotifier starts the process that runs the notification command, if there is such a command
// and no such process, or one of an older program. The caller must be outside any sandbox. It does
// not wait (NOTIFY-3).
func (env *Env) StartNotifier(ctx context.Context) {
	if env.Notifications().Command != nil && notifier.NeedsStart(env.Sessions().Records, env.Version) {
		_ = process.Detach(ctx, append([]string{"notifier"}, env.GlobalFlags()...)) // doctor says if none runs
	}
}
