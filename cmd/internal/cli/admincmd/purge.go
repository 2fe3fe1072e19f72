package admincmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/localtime"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

type purgeFlags struct {
	before      string
	dryRun, yes bool
}

// Purge returns the command tundish purge.
func Purge(env *cli.Env) *cobra.Command {
	var flags purgeFlags
	cmd := &cobra.Command{
		Use:   "purge QUEUE [--before TIME]",
		Short: "Delete the items of a queue",
		Long: `Delete a queue's items, both read and unread, along with their acks and leases
and the queue's scheduled items. Items that are published during the purge are
kept. On a terminal, the command asks for confirmation. Otherwise, it exits
with 2 unless you pass --yes.

--before deletes only the items created before TIME, and keeps scheduled items.
TIME is a timestamp such as 2026-01-31T09:30:00Z, @UNIX_SECONDS, or an age such
as 2d.

--dry-run prints how many items would be deleted and, for each subscriber, how
many of those are undelivered (unread=) or leased (leased=). These counts ignore
filters. With --share one, a single line named - covers all subscribers. A dry
run doesn't require --yes.

Deleted items do not count as dropped, and their ids aren't reused. Afterward,
the database is compacted to erase the data, which takes about as long as
copying the file.`,
		Example: `  tundish purge ci --before 30d --dry-run
  tundish purge ci --before 2026-01-31T00:00:00Z --yes
  tundish purge ci --yes`,
		Args: cli.Operands("QUEUE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := purgeRequest(env, cmd, flags, args[0])
			if err != nil {
				return err
			}
			return env.WithExisting(cmd.Context(), func(in *app.Internal) error {
				if flags.dryRun {
					return printPurgePlan(cmd.Context(), env, in, request)
				}
				return purge(cmd.Context(), env, in, request, flags.yes)
			})
		},
	}
	cmd.Flags().StringVar(&flags.before, "before", "", "delete only items created before this `TIME`")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "show what would be deleted and who hasn't read it, without deleting anything")
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "skip the confirmation prompt; required without a terminal")
	env.AddJSON(cmd)
	return cmd
}

func purgeRequest(env *cli.Env, cmd *cobra.Command, flags purgeFlags, queue string) (request app.Purge, err error) {
	request.Queue = queue
	if queue == "" {
		return request, cli.Usage("tundish list names the queues", "the queue name is empty")
	}
	if cmd.Flags().Changed("before") {
		now, err := env.Now(cmd.Context())
		if err != nil {
			return request, err
		}
		if request.Before, err = localtime.Past(flags.before, now, time.Local); err != nil {
			return request, cli.Usage("use @SECONDS of Unix time, a time such as 2026-01-31T09:30:00Z, or a duration such as 2d for two days ago"+localtime.FormsAdvice,
				"--before %q is not a valid time", domain.Shorten(flags.before))
		}
	}
	return request, nil
}

// purgedJSON is what a purge has removed, or would remove.
type purgedJSON struct {
	Queue     string        `json:"queue"`
	DryRun    bool          `json:"dry_run"`
	Items     int64         `json:"items"`
	Scheduled int64         `json:"scheduled"`
	Bytes     *int64        `json:"bytes,omitempty"`
	Unread    *[]app.Unread `json:"unread,omitempty"`
}

// printPurgePlan prints what a purge would delete, for --dry-run.
func printPurgePlan(ctx context.Context, env *cli.Env, in *app.Internal, request app.Purge) error {
	plan, err := in.PlanPurge(ctx, request)
	if err != nil {
		return err
	}
	noteIfNoQueue(ctx, env, in, request.Queue, plan)
	unread := append([]app.Unread{}, plan.Unread...)
	lines := fmt.Sprintf("would purge %s: %s, %s%s\n", domain.Escape(request.Queue),
		humanize.Count(plan.Items, "item"), humanize.Count(plan.Bytes, "byte"), scheduledSuffix(plan.Scheduled))
	for _, u := range plan.Unread {
		lines += fmt.Sprintf("%s\t%s\tunread=%d\tleased=%d\n", u.Subscription, cmp.Or(u.Subscriber, "-"), u.Items, u.Leased)
	}
	env.PrintResult(purgedJSON{request.Queue, true, plan.Items, plan.Scheduled, &plan.Bytes, &unread}, "%s", lines)
	return nil
}

// purge asks for confirmation, deletes the items, and prints the counts. It also prints them after
// an error, if something was deleted.
func purge(ctx context.Context, env *cli.Env, in *app.Internal, request app.Purge, yes bool) error {
	if !yes {
		plan, err := in.PlanPurge(ctx, request)
		if err != nil {
			return err
		}
		if isMissing := noteIfNoQueue(ctx, env, in, request.Queue, plan); isMissing && env.IsInteractive() {
			if !env.Tabular() {
				printPurged(env, request.Queue, app.Purged{})
			}
			return nil // there is nothing to ask about (SURE-5)
		}
		all, err := service.ReadDirectory(ctx, in)
		if err != nil {
			return err
		}
		if err := confirmLoss(env, yes, "%s", purgeQuestion(request.Queue, plan, all)); err != nil {
			return err
		}
	}
	request.Progress = func(items int64) { env.Progress("%d purged", items) }
	var done app.Purged
	err := runInterruptibleDeletion(ctx, env, func(ctx context.Context) (deleted bool, err error) {
		done, err = in.Purge(ctx, request)
		return done != (app.Purged{}), err
	})
	env.ClearProgress()

	purgedAny := done != (app.Purged{})
	if !purgedAny {
		if err != nil {
			return err
		}
		noted := env.NoteIfQueueMissing(ctx, in, request.Queue)
		if noted && env.Tabular() { // on a terminal, the note replaces the count of 0
			return nil
		}
	}
	printPurged(env, request.Queue, done)
	if purgedAny && address.Is(env.Database) {
		env.Note("the server's log, its replicas and its backups may still hold what was purged")
	}
	return err
}

func printPurged(env *cli.Env, queue string, done app.Purged) {
	env.PrintResult(purgedJSON{Queue: queue, Items: done.Items, Scheduled: done.Scheduled},
		"purged %s: %s%s\n", domain.Escape(queue), humanize.Count(done.Items, "item"), scheduledSuffix(done.Scheduled))
}

// noteIfNoQueue prints a note if a plan is empty because its queue does not exist, and reports whether it did.
func noteIfNoQueue(ctx context.Context, env *cli.Env, in *app.Internal, queue string, plan app.PurgePlan) bool {
	return plan.Items == 0 && plan.Scheduled == 0 && env.NoteIfQueueMissing(ctx, in, queue)
}

// purgeQuestion returns the confirmation prompt, which says who has not read the items.
func purgeQuestion(queue string, plan app.PurgePlan, all service.Directory) string {
	var readers []string
	for _, u := range plan.Unread {
		var what []string
		if u.Items > 0 {
			sub, _ := all.Subscription(u.Subscription)
			bound := service.Bound{UnreadIsBound: sub.Rules.Filter != ""} // a plan runs no filter
			what = append(what, bound.Figure(u.Items)+" unread")
		}
		if u.Leased > 0 {
			what = append(what, fmt.Sprintf("%d leased", u.Leased))
		}
		readers = append(readers, strings.Join(what, " and ")+" in "+strings.TrimSuffix(u.Subscription+" by "+u.Subscriber, " by "))
	}

	unread := ""
	if len(readers) > 0 {
		unread = " (" + strings.Join(readers, ", ") + ")"
	}
	return fmt.Sprintf("purge %s%s of %s%s?", humanize.Count(plan.Items, "item"), scheduledSuffix(plan.Scheduled), queue, unread)
}

// scheduledSuffix returns text such as ", 3 scheduled" to append to a count of items, or "" if n is
// 0.
func scheduledSuffix(n int64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(", %d scheduled", n)
}
