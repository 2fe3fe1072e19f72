package admincmd

import (
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Retention returns the command tundish retention.
func Retention(env *cli.Env) *cobra.Command {
	var owner string
	cmd := &cobra.Command{
		Use:   "retention [QUEUE]",
		Short: "List retention limits above the default",
		Long: `List the limits that keep more than 10,000 items, with the configuration that set
each one, which is its owner. The database remembers a limit when its owner publishes
to the queue. From then on, the limit also applies to publishers whose own
configuration has no entry for the queue.

To drop your own limit, remove its entry from your configuration and publish again.
Use --forget for an owner that no longer publishes. Later publishes then remove the
items that no other limit keeps.

In piped output and with --json, max_age is in seconds, and 0 means no limit.`,
		Example: "  tundish retention\n  tundish retention audit --forget build-1:/etc/tundish.yml",
		Args:    cli.Operands("[QUEUE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			if cmd.Flags().Changed("forget") {
				if len(args) == 0 {
					return cli.Usage("run tundish retention QUEUE --forget OWNER", "--forget needs a queue")
				}
				return env.WithExisting(ctx, func(in *app.Inbox) error { return in.ForgetLimit(ctx, args[0], owner) })
			}
			return env.ReadInbox(ctx, func(in *app.Inbox) error {
				limits, err := in.HeldLimits(ctx)
				if err == nil {
					printLimits(env, slices.DeleteFunc(limits, func(l app.QueueLimit) bool { return len(args) > 0 && l.Queue != args[0] }))
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&owner, "forget", "", "remove the limit that this `OWNER` holds on the queue")
	env.AddJSON(cmd)
	return cmd
}

func printLimits(env *cli.Env, limits []app.QueueLimit) {
	if !env.Tabular() {
		for _, l := range limits {
			env.PrintResult(l, "%s\tmax_items=%d\tmax_age=%d\towner=%s\n", domain.Escape(l.Queue), l.MaxItems, l.MaxAge, domain.Escape(l.Owner))
		}
		return
	}
	if len(limits) == 0 {
		env.Note("no publisher keeps more than the default")
	}
	t := cli.Table{Head: []string{"QUEUE", "OWNER", "MAX ITEMS", "MAX AGE"}, UncutColumns: 2}
	for _, l := range limits {
		items, age := "no limit", "no limit"
		if l.MaxItems > 0 {
			items = strconv.FormatInt(l.MaxItems, 10)
		}
		if l.MaxAge > 0 {
			age = humanize.Span(l.MaxAge)
		}
		t.Rows = append(t.Rows, []string{domain.Escape(l.Queue), domain.Escape(l.Owner), items, age})
	}
	env.PrintTable(t)
}
