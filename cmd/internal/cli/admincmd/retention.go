package admincmd

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Retention returns the command tundish retention.
func Retention(env *cli.Env) *cobra.Command {
	var owner string
	var all bool
	cmd := &cobra.Command{
		Use:   "retention [QUEUE]",
		Short: "Show how many items a queue keeps, and for how long",
		Long: `With QUEUE on a terminal, or with --all, show the retention limits that apply
when you publish, and where each one comes from: your configuration, the default
or another owner.

Otherwise, list only the limits that keep more than 10,000 items, along with
each limit's owner, which is the configuration that set it. The database records
such a limit when its owner publishes to the queue. From then on, the limit also
applies to publishers whose own configuration has no entry for that queue.

To remove your own limit, delete its entry from your configuration and publish
again. If an owner no longer publishes, use --forget to remove its limit.
Subsequent publishes then delete any items that no other limit retains.

In piped output and with --json, max_age is in seconds, and 0 means no limit.`,
		Example: "  tundish retention ci\n  tundish retention --all --json\n  tundish retention audit --forget build-1:/etc/tundish.yml",
		Args:    cli.Operands("[QUEUE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			if cmd.Flags().Changed("forget") {
				if len(args) == 0 {
					return cli.Usage("run tundish retention QUEUE --forget OWNER", "--forget needs a queue")
				}
				return env.WithExisting(ctx, func(in *app.Internal) error { return in.ForgetLimit(ctx, args[0], owner) })
			}
			return env.ReadInbox(ctx, func(in *app.Internal) error {
				if all || env.Tabular() && len(args) > 0 {
					return printLimitsInForce(ctx, env, in, args)
				}
				limits, err := in.HeldLimits(ctx)
				if err == nil {
					printLimits(env, slices.DeleteFunc(limits, func(l app.QueueLimit) bool { return len(args) > 0 && l.Queue != args[0] }))
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&owner, "forget", "", "remove the limit that this `OWNER` set for the queue")
	cmd.Flags().BoolVar(&all, "all", false, "also list the limits in your configuration, and the default")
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
		env.Note("no publisher keeps more than the default; --all shows the limits of each queue")
	}
	t := cli.Table{Head: []string{"QUEUE", "MAX ITEMS", "MAX AGE", "OWNER"}}
	for _, l := range limits {
		items, age := limitWords(l.HeldLimit)
		t.Rows = append(t.Rows, []string{domain.Escape(l.Queue), items, age, domain.Escape(l.Owner)})
	}
	env.PrintTable(t)
}

func limitWords(l inbox.HeldLimit) (items, age string) {
	items, age = "no limit", "no limit"
	if l.MaxItems > 0 {
		items = strconv.FormatInt(l.MaxItems, 10)
	}
	if l.MaxAge > 0 {
		age = humanize.Span(l.MaxAge)
	}
	return items, age
}

// printLimitsInForce prints all limits of the named queue, or of all queues (ASK-6).
func printLimitsInForce(ctx context.Context, env *cli.Env, in *app.Internal, queues []string) error {
	settings, _, err := env.Configuration()
	if err != nil {
		return err
	}
	owner := env.LimitsOwner(settings)
	limits, err := service.LimitsInForce(ctx, in, settings.Queues, owner, queues)
	if err != nil {
		return err
	}

	t := cli.Table{Head: []string{"QUEUE", "MAX ITEMS", "MAX AGE", "APPLIES", "SET BY"}}
	for _, l := range limits {
		if !env.Tabular() {
			env.PrintResult(l, "%s\tmax_items=%d\tmax_age=%d\towner=%s\tsource=%s\tapplies=%t\n",
				domain.Escape(l.Queue), l.MaxItems, l.MaxAge, domain.Escape(l.Owner), l.Source, l.Applies)
			continue
		}

		items, age := limitWords(l.HeldLimit)
		applies, source := "yes", domain.Escape(l.Owner)
		if !l.Applies {
			applies = "to others"
		}
		switch l.Source {
		case service.LimitByDefault:
			source = "the default"
		case service.LimitConfigured:
			_, path, _ := strings.Cut(source, ":")
			source = "queues in " + humanize.Path(path, env.Getenv("HOME"))
		}
		t.Rows = append(t.Rows, []string{domain.Escape(l.Queue), items, age, applies, source})
	}

	if len(t.Rows) > 0 {
		env.PrintTable(t)
		env.Print("\n")
		env.PrintParagraph("", "Each publish applies its own limits, and keeps as many items as the highest count that applies. "+
			"Beyond that count, items stay until every subscriber has read them, or they reach the age limit. Lower limits of other publishers are not recorded.")
	}

	if len(queues) == 1 && !env.Absent(ctx) {
		env.NoteIfQueueMissing(ctx, in, queues[0])
	}
	return nil
}
