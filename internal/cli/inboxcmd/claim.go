package inboxcmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
)

// claimFlags are those of the commands by which a subscriber claims items.
type claimFlags struct {
	subscriber, subscription string
	tags                     Tags
}

func (f *claimFlags) define(env *cli.Env, cmd *cobra.Command, verb string) {
	cmd.Flags().StringVar(&f.subscriber, "as", "", "the subscriber `WHO`")
	cmd.Flags().StringVar(&f.subscription, "subscription", "", "the subscription `NAME` to "+verb+" in, needed if WHO has several on the item's queue")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per item")
}

// parseIDs returns the items of a call, and the errors that need no database.
func (f *claimFlags) parseIDs(cmd *cobra.Command, args []string) (ids []int64, err error) {
	if ids, err = f.tags.IDs(args); err != nil {
		return nil, err
	}
	if f.subscriber == "" && !cmd.Flags().Changed("as") {
		return nil, cli.Missing(cmd, "--as WHO")
	}
	if cmd.Flags().Changed("subscription") {
		err = inbox.CheckSubscription(f.subscription)
	}
	return ids, err
}

// WithCheckedTags is WithExisting for a command that names items. It also checks the queues of
// their tags.
func WithCheckedTags(ctx context.Context, env *cli.Env, named Tags, do func(*app.Inbox) error) error {
	return env.WithExisting(ctx, func(in *app.Inbox) error {
		if err := named.Check(ctx, in); err != nil {
			return err
		}
		return do(in)
	})
}

// requireIDs requires at least one id.
func requireIDs(cmd *cobra.Command, args []string) error {
	return cli.Operands("ID")(cmd, args[:min(len(args), 1)])
}

// claimJSON is the result of an ack, or says which subscriber has the item.
type claimJSON struct {
	Item         int64  `json:"item"`
	Subscription string `json:"subscription,omitempty"`
	Acked        *bool  `json:"acked,omitempty"`
	Nacked       *bool  `json:"nacked,omitempty"`
	Extended     *bool  `json:"extended,omitempty"`
	Owner        string `json:"owner"`
	At           int64  `json:"at,omitempty"`    // when another acked it
	Until        int64  `json:"until,omitempty"` // when another's lease ends
}

// reportClaimed prints which subscriber has the item, if that is the error. If the call has
// several items, standard error names the item (ACK-1, ACK-3). result says which command
// was refused.
func reportClaimed(env *cli.Env, err error, items int, result claimJSON) error {
	claimed, ok := errors.AsType[*inbox.ClaimedError](err)
	if !ok {
		return err
	}
	result.Item, result.Owner, result.At, result.Until = claimed.Item, claimed.Owner, claimed.At, claimed.Until
	outcome := claimed.Outcome()
	if cli.IsTerminal(env.Stdout) {
		outcome = claimed.Error() // with the item
	}
	env.PrintResult(result, "%s\n", outcome)
	if items > 1 {
		return err
	}
	return cli.Silent(err)
}
