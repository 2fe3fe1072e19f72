package agentcmd

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/domain/notify"
	"github.com/tundish-go/tundish/internal/lib/filecache"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session/notifier"
)

// Notifier is tundish notifier, which hooks start.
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

// notifySettings returns the current settings at each call. It reads their file only after a change.
func notifySettings(env *cli.Env) func() (person string, command []string, err error) {
	var cache filecache.Cache[config.Notify]
	path, _ := env.UserFile() // without it nothing is cached, and NotifySettings has the error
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

// notifications tries the notification command (NOTIFY-5).
func (d *diagnosis) notifications(ctx context.Context) {
	const about, guide = "notify", `see "Get notified" in tundish docs how-to-web`
	given, _, broken := d.env.Configuration()
	settings, err := d.env.NotifySettings()
	sessions := d.env.Sessions()
	switch {
	case broken != nil: // which was reported
	case err != nil:
		d.bad(about, err.Error(), "")
	case given.Notify.Command != nil && !slices.Equal(given.Notify.Command, settings.Command):
		d.bad(about, "notify.command does not count in the file of --config, which a sandbox might write", "move it to ~/.config/tundish/config.yml")
	case settings.Command == nil:
	case notify.BareVariable(settings.Command):
		d.bad(about, "notify.command has $TUNDISH_TEXT in an argument, but no shell replaces it, so notifications show the variable's name",
			`write [sh, -c, 'PROGRAM "$TUNDISH_TEXT"'], or let the program read standard input`)
	case len(agent.Enclosing(d.env.Getenv)) > 0:
		d.add(about, agent.Unknown, "the notification command is not tried in an agent's shell", "run tundish doctor in a terminal")
	default:
		if err := notifier.Run(ctx, settings.Command, sessions.Home, "tundish: this is a test by tundish doctor"); err != nil {
			d.bad(about, err.Error(), guide)
			return
		}
		d.good(about, settings.Command[0]+" has sent a test; it will tell "+cmp.Or(settings.As, sessions.Person())+" who is stuck")
		if notify.UsesScriptEditor(settings.Command) {
			d.add(about, agent.Note, "macOS hides the notifications of osascript without an error, until Script Editor may send them", "if you saw no test, "+allowScriptEditor)
		}
		if why := notifier.LastError(sessions.Records); why != "" {
			d.add(about, agent.Note, "the last real notification has failed: "+why, "it is tried again, with the variables of an open session")
		}
		if len(sessions.Living()) > 0 && !notifier.Runs(sessions.Records) {
			d.add(about, agent.Note, "notifications begin with the next prompt in any session", "")
		}
	}
}
