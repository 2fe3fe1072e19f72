package agentcmd

import (
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/filecache"
	"github.com/tundish-go/tundish/internal/service"
)

// Notifier returns the hidden command tundish notifier, which hooks start.
func Notifier(env *cli.Env) *cobra.Command {
	var starter string
	cmd := &cobra.Command{
		Use:    "notifier",
		Short:  "Run the notification command while sessions are open",
		Hidden: true,
		Args:   cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.WithService(cmd.Context(), service.Waker, func(s *service.Service) error {
				_ = os.Chdir(s.Sessions.Home) // so that it keeps no worktree in use
				return s.Notify(cmd.Context(), starter, notifySettings(env))
			})
		},
	}
	cmd.Flags().StringVar(&starter, "session", "", "the `KEY` of the session that has started it")
	return cmd
}

// notifySettings returns a function that gives the current notification settings. That function
// caches them, and rereads the user's configuration file only when the file has changed.
func notifySettings(env *cli.Env) func() (person string, command []string, err error) {
	var cache filecache.Cache[config.Notify]
	path, _ := env.UserFile() // if this fails, nothing is cached, and NotifySettings reports the error
	return func() (_ string, _ []string, err error) {
		settings := cache.Get(filecache.Key{Path: path}, func() (settings config.Notify, lifetime time.Duration) {
			if settings, err = env.NotifySettings(); err != nil {
				return settings, 0
			}
			return settings, filecache.Forever
		})
		return settings.As, settings.Command, err
	}
}
