package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// Reply returns the command tundish reply.
func Reply(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "reply ID [TEXT] [--as ME]",
		Short: "Reply to a message",
		Long: `Reply to the sender of message ID, and print the id of the reply. If TEXT is
omitted or is -, the reply is read from standard input. On a terminal, the
output also shows the recipient.

ME defaults to TUNDISH_AS, then the calling session, then the recipient of the
original message.`,
		Example: `  tundish reply 17 'yes, merge it'
  tundish reply 17 - <review.md`,
		Args:              cli.OperandsAndText("ID"),
		ValidArgsFunction: completeOpenMessages(env),
		RunE: func(cmd *cobra.Command, args []string) error {
			var tags inboxcmd.Tags
			id, err := tags.ID(args[0])
			if err != nil {
				return err
			}
			request := app.Reply{Message: id, From: as}
			if request.Text, err = messageText(env, args[1:]); err != nil {
				return err
			}
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if err := env.RequireDatabase(cmd.Context()); err != nil {
					return err
				}
				if err := tags.Check(cmd.Context(), s.Inbox); err != nil {
					return err
				}
				markIfTyped(env, s, request.Text)
				sent, err := s.Reply(cmd.Context(), request)
				if err != nil {
					return err
				}
				if you := env.SubscriberOrPerson(cmd, as); you != "" && you != sent.From { // MSG-4
					env.Note("message %d is to %s, and the answer went out as %[2]s, not as you (%s)", id, sent.From, you)
				}
				return printSent(env, "", sent)
			})
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "reply as `ME`")
	return cmd
}
