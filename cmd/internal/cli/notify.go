package cli

import (
	"cmp"
	"os"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/lib/filecache"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
)

// NotifySettings reads how the user wants to be notified. It ignores --config and reads only the
// user's own configuration file, because the file in --config may be in a project, where a
// sandboxed agent could change the notification command (NOTIFY-1).
func (env *Env) NotifySettings() (config.Notify, error) {
	settings, err := config.Load("", env.userHome)
	return settings.Notify, err
}

// UserFile returns the path of the user's own configuration file, regardless of --config.
func (env *Env) UserFile() (string, error) { return config.UserFile(env.userHome) }

// userHome returns the home folder that holds the user's own configuration. If --config is given,
// it prefers the variable HOME, which also determines where sessions are recorded.
func (env *Env) userHome() (string, error) {
	if env.global.config != "" {
		return env.hostsHome()
	}
	return env.home()
}

// Notifications is like NotifySettings, but ignores errors, and reuses the configuration if that
// has been read already.
func (env *Env) Notifications() config.Notify {
	settings, _, _ := env.Configuration() // the command reports its error
	if env.global.config != "" {
		settings.Notify, _ = env.NotifySettings() // doctor reports its error
	}
	return settings.Notify
}

// FollowNotifications returns a function that gives the current notification settings, for a process
// that runs for long. It rereads the user's configuration only when that file has changed, and keeps
// the last valid settings while it is invalid.
func (env *Env) FollowNotifications() func() config.Notify {
	var cache filecache.Cache[config.Notify]
	var last config.Notify
	path, _ := env.UserFile() // if this fails, nothing is cached
	return func() config.Notify {
		return cache.Get(filecache.Key{Path: path}, func() (config.Notify, time.Duration) {
			if settings, err := env.NotifySettings(); err == nil { // doctor reports the error
				last = settings
			}
			return last, filecache.Forever
		})
	}
}

// followStopSettings returns service.Options.Notify, which is safe for concurrent use.
func (env *Env) followStopSettings() func() service.NotifySettings {
	var mu sync.Mutex
	follow := sync.OnceValue(env.FollowNotifications)
	return func() service.NotifySettings {
		mu.Lock()
		defer mu.Unlock()
		settings := follow()()
		return service.NotifySettings{As: settings.As, NoPlainStops: settings.NoPlainStops}
	}
}

// Launch says how this process starts the background processes. notifications is Notifications, or the
// result of FollowNotifications. The caller must not be in a sandbox.
func (env *Env) Launch(notifications func() config.Notify) session.Launch {
	self, _ := os.Executable() // after an error, the one on PATH is used
	return session.Launch{
		Program: cmp.Or(self, "tundish"), Flags: env.GlobalFlags(),
		NotifyCommand: func() []string { return notifications().Command },
	}
}

// MuteNotes discards everything that env writes to standard error, until restore is called.
func (env *Env) MuteNotes() (restore func(), err error) {
	before := env.Stderr
	nowhere, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return nil, &domain.Error{Code: domain.IO, Text: os.DevNull + " cannot be opened", Err: err}
	}
	env.Stderr = nowhere
	return func() {
		env.Stderr = before
		_ = nowhere.Close()
	}, nil
}
