package inboxcmd

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// claimFlags holds the flags that ack, nack and extend share.
type claimFlags struct {
	subscriber, subscription string
	tags                     Tags
}

func (f *claimFlags) define(env *cli.Env, cmd *cobra.Command, verb string) {
	cmd.Flags().StringVar(&f.subscriber, "as", "", "the subscriber `WHO`")
	cmd.Flags().StringVar(&f.subscription, "subscription", "", "the subscription `NAME` to "+verb+" in, needed if WHO has several on the item's queue")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per item")
}

// parseIDs returns the item ids in args, and sets f.subscription if they begin with its name. It also makes those
// checks of --as and --subscription that need no database.
func (f *claimFlags) parseIDs(cmd *cobra.Command, args []string) (ids []int64, err error) {
	if err := checkNoText(cmd, args); err != nil {
		return nil, err
	}
	if ids, err = f.tags.IDs(takeSubscription(cmd, args, 1)); err != nil {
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

// checkNoText refuses words after the ids, if the command has a flag for such a text.
func checkNoText(cmd *cobra.Command, args []string) error {
	flag := cmp.Or(cmd.Flag("note"), cmd.Flag("reason"))
	if flag == nil || len(args) < 2 {
		return nil
	}
	last := args[len(args)-1]
	if _, err := parseTag(last); err == nil || !strings.ContainsFunc(last, unicode.IsLetter) {
		return nil
	}
	return cli.Usage("a text follows --"+flag.Name+", and a subscription's name follows --subscription", "%q is not an item's id", domain.Shorten(last))
}

// WithCheckedTags opens an existing database and calls do with its inbox. It first checks that each
// item that was given as a tag, such as [ci#17], is in the queue that the tag names.
func WithCheckedTags(ctx context.Context, env *cli.Env, tags Tags, do func(*app.Internal) error) error {
	return env.WithExisting(ctx, func(in *app.Internal) error {
		if err := tags.Check(ctx, in); err != nil {
			return err
		}
		return do(in)
	})
}

// requireIDs is a cobra.PositionalArgs that requires at least one id.
func requireIDs(cmd *cobra.Command, args []string) error {
	return cli.Operands("ID")(cmd, args[:min(len(args), 1)])
}

// claimJSON is the JSON output of a successful ack, and of an ack, nack or extend that was refused
// because another subscriber has the item.
type claimJSON struct {
	Item         int64  `json:"item"`
	Subscription string `json:"subscription,omitempty"`
	Acked        *bool  `json:"acked,omitempty"`
	Nacked       *bool  `json:"nacked,omitempty"`
	Extended     *bool  `json:"extended,omitempty"`
	Owner        string `json:"owner"`
	At           int64  `json:"at,omitempty"`    // when the other subscriber acked the item
	Until        int64  `json:"until,omitempty"` // when the other subscriber's lease ends
}

// reportClaimed handles the error of an ack, nack or extend, and returns the error with which the
// command ends. If err is an *inbox.ClaimedError, it completes result with the item and the
// subscriber who has it, and prints that. items is the number of ids on the command line. With one
// id, the returned error is silent. With several, it will be printed too, because it names the
// refused item (ACK-1, ACK-3).
func reportClaimed(env *cli.Env, err error, items int, result claimJSON) error {
	claimed, ok := errors.AsType[*inbox.ClaimedError](err)
	if !ok {
		return err
	}
	result.Item, result.Owner = claimed.Item, claimed.Owner
	result.At, result.Until = claimed.At, claimed.Until
	outcome := claimed.Outcome()
	if env.IsScreen(env.Stdout) {
		outcome = claimed.Error() // with the item
	}
	env.PrintResult(result, "%s\n", outcome)
	if items > 1 {
		return err
	}
	return cli.Silent(err)
}
