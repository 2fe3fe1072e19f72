package cli

import (
	"context"
	"os"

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

// StartNotifier starts the process that runs the notification command, if there is such a command and
// no such process, or one that should be replaced. starter returns the key of the session that calls,
// and may be nil. The caller must be outside any sandbox. It does not wait (NOTIFY-3).
func (env *Env) StartNotifier(ctx context.Context, starter func() string) {
	if env.Notifications().Command == nil || !notifier.NeedsStart(env.Sessions().Records, env.Version) {
		return
	}
	self, err := os.Executable()
	if err != nil {
		return
	}
	command := append([]string{self, "notifier"}, env.GlobalFlags()...)
	if starter != nil {
		command = append(command, "--session="+starter())
	}
	_ = process.Spawn(ctx, command, "", nil) // doctor says if none runs
}
