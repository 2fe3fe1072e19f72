package admincmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Delete returns the command tundish delete.
func Delete(env *cli.Env) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "delete NAME",
		Short: "Delete a subscription with its positions and acks",
		Long: `Delete a subscription, along with its subscribers, read positions, acks, notes
and leases. The items in its queue are kept; to delete them, run
"tundish purge QUEUE".

On a terminal, the command asks for confirmation. Otherwise, it exits with 2
unless you pass --yes.

Afterward, the database is compacted to erase the data, which takes about as
long as copying the file.`,
		Example: "  tundish delete builds --yes\n  tundish delete builds --yes --json",
		Args:    cli.Operands("NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := inbox.CheckSubscription(args[0]); err != nil {
				return err
			}
			return env.WithExisting(cmd.Context(), func(in *app.Internal) error {
				if err := requireSubscription(cmd.Context(), env, in, args[0]); err != nil {
					return err
				}
				if err := confirmLoss(env, yes, "delete the subscription %s with its positions, acks and leases?", args[0]); err != nil {
					return err
				}
				var done app.Deleted
				err := runInterruptibleDeletion(cmd.Context(), env, func(ctx context.Context) (deleted bool, err error) {
					done, err = in.Delete(ctx, args[0])
					return done.Subscription != "", err
				})
				if done.Subscription != "" {
					printDeleted(env, done)
				}
				return err
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "skip the confirmation prompt; required without a terminal")
	env.AddJSON(cmd)
	return cmd
}

// requireSubscription returns an error if a subscription does not exist, so that nobody is asked about it
// (SURE-5).
func requireSubscription(ctx context.Context, env *cli.Env, in *app.Internal, name string) error {
	if _, exists, err := in.Subscription(ctx, name); err != nil || exists {
		return err
	}
	all, err := service.ReadDirectory(ctx, in)
	if err != nil {
		return err
	}
	remedy := env.NoSubscriptionRemedy(all, name)
	if slices.Contains(all.QueueNames(), name) {
		remedy = name + " is a queue, whose items this deletes: " + env.CommandLine("purge", name)
	}
	return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no subscription %q", name), Remedy: remedy}
}

func printDeleted(env *cli.Env, d app.Deleted) {
	if env.Tabular() {
		env.Print("%s", env.ScreenSize().WrapAfter("", "  ", deletionText(d)))
		return
	}

	bindings := humanize.Count(int64(len(d.Subscribers)), "binding")
	if len(d.Subscribers) > 0 {
		bindings += " (" + strings.Join(d.Subscribers, ", ") + ")"
	}
	env.PrintResult(d, "deleted %s: %s, %s, %s, %s\n", d.Subscription, bindings,
		humanize.Count(d.Acks, "ack"), humanize.Count(d.Leases, "lease"), humanize.Count(d.Shown, "shown mark"))
}

// deletionText tells a person what has gone with a subscription.
func deletionText(d app.Deleted) string {
	text := "deleted " + d.Subscription
	if len(d.Subscribers) > 0 {
		text += " with " + humanize.Count(int64(len(d.Subscribers)), "subscriber") + " (" + strings.Join(d.Subscribers, ", ") + ")"
	}
	if d.Acks+d.Leases > 0 {
		text += "; it had " + humanize.Count(d.Acks, "ack") + " and " + humanize.Count(d.Leases, "lease")
	}
	return text
}
