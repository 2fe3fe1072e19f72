package inboxcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// Nack returns the command tundish nack.
func Nack(env *cli.Env) *cobra.Command {
	var flags claimFlags
	var delay, reason string
	cmd := &cobra.Command{
		Use:   "nack [NAME] ID... --as WHO",
		Short: "Release leased items for redelivery",
		Long: `Release items leased to WHO, so that any subscriber can pull them. --delay
postpones redelivery, though anyone may ack them in the meantime. Either all the
items are released or none is.

A nack counts as an attempt, and after the last attempt the item is dead. list
and show print the latest --reason until the item is acked or unparked.

Exits 3 if another subscriber holds the lease, and 2 if nobody does.`,
		Example: `  tundish nack 17 --as reviewer
  tundish nack 17 18 --as reviewer --delay 10m --reason 'the registry is down'`,
		Args: requireIDs,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			request := app.Nack{Subscriber: flags.subscriber, Reason: reason}
			if request.Items, err = flags.parseIDs(cmd, args); err != nil {
				return err
			}
			request.Subscription = flags.subscription
			if cmd.Flags().Changed("delay") {
				if request.Delay, err = parseDurationFlag("delay", delay); err != nil {
					return err
				}
			}
			return WithCheckedTags(cmd.Context(), env, flags.tags, func(in *app.Internal) error {
				done, err := service.Nack(cmd.Context(), in, env.Caller(), request)
				if err != nil {
					return reportClaimed(env, err, len(request.Items), claimJSON{Subscription: request.Subscription, Nacked: new(false)})
				}
				for _, one := range done {
					env.Notes(one.Notes)
					env.PrintResult(one.Row(), "nacked %d\n", one.Item)
				}
				return nil
			})
		},
	}
	flags.define(env, cmd, "nack")
	cmd.Flags().StringVar(&delay, "delay", "", "deliver them again only after this `DURATION`, such as 90s or 10m")
	cmd.Flags().StringVar(&reason, "reason", "", "keep the first KiB of this `TEXT` as their last error")
	return cmd
}
