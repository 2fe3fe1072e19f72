package inboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// ackFlags holds the flags of tundish ack.
type ackFlags struct {
	claimFlags
	through, note string
	branch        string
	undo          bool
}

// Ack returns the command tundish ack.
func Ack(env *cli.Env) *cobra.Command {
	var flags ackFlags
	cmd := &cobra.Command{
		Use:   "ack [NAME] ID... --as WHO",
		Short: "Mark messages or items as done, or set a branch aside",
		Long: `Acknowledge messages or other items, marking them as done by WHO. On a terminal,
WHO defaults to you. A NAME before the ids is shorthand for --subscription NAME.

Either all the items are acked or none are. If another subscriber has already
acked or leased one of them, the command prints that subscriber's name and exits
with 3, and you should leave the item to them.

--through ID acks every unacked item up to ID that was shown to WHO. With
--share one, it acks the items currently leased to WHO.

Pass --branch instead of ids to remove a branch or its pull request from
"Needs you" until it gets a new commit or needs you for a different reason. The
branch still has a row in "tundish status", and its agent still receives mail.
Agents can't use --branch.

Any command that accepts an ID also accepts the full tag, such as '[ci#17]'.`,
		Example: `  tundish ack 17
  tundish ack --branch fix/login
  tundish ack builds 17 18 21 --as reviewer
  tundish ack 17 --as reviewer --note 'fixed in 4f1c2ab'
  tundish ack --through 21 --as reviewer`,
		Args: ackOperands,
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("branch") {
				return setAside(cmd.Context(), env, flags.branch, !flags.undo)
			}
			flags.subscriber = env.SubscriberOrPerson(cmd, flags.subscriber)
			request, err := flags.buildRequest(cmd, args)
			if err != nil {
				return err
			}
			return WithCheckedTags(cmd.Context(), env, flags.tags, func(in *app.Internal) error {
				return ack(cmd.Context(), env, in, request)
			})
		},
	}
	flags.define(env, cmd, "ack")
	cmd.Flags().StringVar(&flags.through, "through", "", "ack all items up to this `ID` that WHO was shown or holds")
	cmd.Flags().StringVar(&flags.note, "note", "", "store this `TEXT` with the ack, up to 4 KiB; show prints it")
	cmd.Flags().StringVar(&flags.branch, "branch", "", "set aside the branch `NAME`, or REPOSITORY:NAME")
	cmd.Flags().BoolVar(&flags.undo, "undo", false, "with --branch: show the branch again")
	return cmd
}

// ackOperands requires either ids, --through or --branch.
func ackOperands(cmd *cobra.Command, args []string) error {
	if cmd.Flags().Changed("branch") {
		return branchOperands(cmd, args)
	}
	if cmd.Flags().Changed("undo") {
		return cli.Usage("add --branch NAME", "--undo was given without --branch")
	}
	through := cmd.Flags().Lookup("through")
	if !through.Changed {
		return requireIDs(cmd, args)
	}
	if args = takeSubscription(cmd, args, 0); len(args) > 0 && !cmd.Flags().Changed("version") {
		return cli.Usage("leave one of them out", "--through %s and %q were both given", domain.Shorten(through.Value.String()), domain.Shorten(args[0]))
	}
	return cli.Operands()(cmd, args)
}

func (f *ackFlags) buildRequest(cmd *cobra.Command, args []string) (request app.AckMany, err error) {
	request = app.AckMany{Subscriber: f.subscriber, Note: f.note}
	if cmd.Flags().Changed("through") {
		args = nil // ackOperands has taken the only possible one
	}
	if request.Items, err = f.parseIDs(cmd, args); err != nil {
		return request, err
	}
	request.Subscription = f.subscription
	if cmd.Flags().Changed("through") {
		if request.Through, err = f.tags.ID(f.through); err != nil {
			return request, err
		}
	}
	if cmd.Flags().Changed("note") {
		err = inbox.CheckNote(f.note)
	}
	return request, err
}

func ack(ctx context.Context, env *cli.Env, in *app.Internal, request app.AckMany) error {
	done, err := service.Ack(ctx, in, env.Caller(), request)
	for _, one := range done { // these are acked, even if a later batch failed
		env.PrintResult(claimJSON{Item: one.Item, Subscription: one.Subscription, Acked: new(true), Owner: one.Owner}, "acked %d\n", one.Item)
		env.Notes(one.Notes)
	}
	if err != nil {
		err = withAdviceToSetAside(ctx, env, in, request, err)
		return reportClaimed(env, err, len(request.Items), claimJSON{Subscription: request.Subscription, Acked: new(false)})
	}
	if len(done) == 0 {
		env.Note("nothing was acked: %s has no items to ack up to %d", request.Subscriber, request.Through)
	}
	return nil
}
