package agentcmd

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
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
			if _, err := env.NotifySettings(); err != nil {
				return err
			}
			restore, err := env.MuteNotes() // any output is reported as its failure
			if err != nil {
				return err
			}
			defer restore()

			settings := env.FollowNotifications()
			return env.WithService(cmd.Context(), service.Waker, func(s *service.Service) error {
				_ = os.Chdir(s.Sessions.Home) // so that it keeps no worktree in use
				return s.Notify(cmd.Context(), starter, env.Launch(settings), func() string { return settings().As })
			})
		},
	}

	cmd.Flags().StringVar(&starter, "session", "", "the `KEY` of the session that has started it")
	return cmd
}
