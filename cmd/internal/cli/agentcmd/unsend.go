package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// Unsend returns the command tundish unsend.
func Unsend(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "unsend ID [--as ME]",
		Short: "Take back an unread message",
		Long: `Delete message ID if it hasn't been delivered yet. Exits with 3 if the recipient
has already received it. If you sent messages to a mistyped name, that name
disappears from listings when you delete the last of them.

ME defaults to TUNDISH_AS, then the calling session. If ME is set, you can
delete only messages sent by ME.`,
		Example: "  tundish unsend 17",
		Args:    cli.Operands("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var tags inboxcmd.Tags
			id, err := tags.ID(args[0])
			if err != nil {
				return err
			}
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if err := env.RequireDatabase(cmd.Context()); err != nil {
					return err
				}
				if err := tags.Check(cmd.Context(), s.Inbox); err != nil {
					return err
				}
				to, err := s.Unsend(cmd.Context(), id, as)
				if to != "" { // the message is gone, even if cleaning up after it failed
					env.PrintResult(unsentJSON{id, to}, "took back message %d to %s\n", id, to)
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "the sender `ME`")
	env.AddJSON(cmd)
	return cmd
}

type unsentJSON struct {
	ID int64  `json:"id"`
	To string `json:"to"`
}
