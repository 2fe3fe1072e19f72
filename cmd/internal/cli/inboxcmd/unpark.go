package inboxcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Unpark returns the command tundish unpark.
func Unpark(env *cli.Env) *cobra.Command {
	var request app.Unpark
	var tags Tags
	var all bool
	cmd := &cobra.Command{
		Use:   "unpark ID... --subscription NAME",
		Short: "Make dead letters deliverable again",
		Long: `Make dead letters deliverable again, and reset their attempt counts. Either all
the specified items are unparked or none are. --all works in batches, so if it
fails partway through, it still prints the items that it unparked.

To list the dead letters, run "tundish list QUEUE --dead --subscription NAME".`,
		Example: "  tundish unpark 17 18 --subscription builds\n  tundish unpark builds --all",
		Args: func(cmd *cobra.Command, args []string) error {
			if all {
				return cli.Operands()(cmd, takeSubscription(cmd, args, 0))
			}
			return requireIDs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if all {
				args = nil // Args has taken the only possible one
			}
			if request.Items, err = tags.IDs(takeSubscription(cmd, args, 1)); err != nil {
				return err
			}
			if !cmd.Flags().Changed("subscription") {
				return cli.Missing(cmd, "--subscription NAME")
			}
			if err := inbox.CheckSubscription(request.Subscription); err != nil {
				return err
			}
			return WithCheckedTags(cmd.Context(), env, tags, func(in *app.Internal) error {
				done, err := service.Unpark(cmd.Context(), in, request, all)
				for _, one := range done { // these are unparked, even if a later batch failed
					env.Notes(one.Notes)
					env.PrintResult(unparkJSON{one.Item, request.Subscription, true}, "unparked %d\n", one.Item)
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&request.Subscription, "subscription", "", "the subscription `NAME` that contains the dead letters")
	cmd.Flags().BoolVar(&all, "all", false, "unpark all dead letters instead of specific ids")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per item")
	return cmd
}

// unparkJSON is the JSON output for one unparked item.
type unparkJSON struct {
	Item         int64  `json:"item"`
	Subscription string `json:"subscription"`
	Unparked     bool   `json:"unparked"`
}
