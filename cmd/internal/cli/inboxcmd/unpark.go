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
		Long: `Make dead letters deliverable again and reset their attempts.
Either all the items are unparked or none is. --all works in batches, and
prints what it has unparked even if it then fails.

"tundish list QUEUE --dead --subscription NAME" shows the dead letters.`,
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
	cmd.Flags().StringVar(&request.Subscription, "subscription", "", "the subscription `NAME` in which they are dead")
	cmd.Flags().BoolVar(&all, "all", false, "unpark every dead letter, instead of those given by ID")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per item")
	return cmd
}

// unparkJSON is the JSON output for one unparked item.
type unparkJSON struct {
	Item         int64  `json:"item"`
	Subscription string `json:"subscription"`
	Unparked     bool   `json:"unparked"`
}
