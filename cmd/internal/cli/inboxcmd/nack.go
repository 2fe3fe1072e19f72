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
		Long: `Release items that are leased to WHO, so that any subscriber can pull them.
Either all the items are released or none are. --delay postpones redelivery, but
anyone can still ack the items in the meantime.

A nack counts as an attempt, and an item becomes a dead letter after its last
attempt. list and show print the most recent --reason until the item is acked or
unparked.

Exits with 3 if another subscriber holds the lease, or with 2 if nobody does.`,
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
	cmd.Flags().StringVar(&delay, "delay", "", "delay redelivery by this `DURATION`, such as 90s or 10m")
	cmd.Flags().StringVar(&reason, "reason", "", "store the first KiB of this `TEXT` as the items' last error")
	return cmd
}
