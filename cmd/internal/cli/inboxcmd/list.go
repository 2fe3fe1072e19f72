package inboxcmd

import (
	"context"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/localtime"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

type listFlags struct {
	subscription, limit string
	key, since, text    string
	unacked, scheduled  bool
	parked              bool
}

const listHelp = `List the queues and their item counts. With QUEUE, list that queue's most recent
items, oldest first. Listing doesn't mark anything as read.

On a terminal, the output is a table that shows which jobs are waiting, running,
done or dead. When piped, the output is JSON lines. With --json or --jq, each
line also includes those states in the "deliveries" field. --jq sees only the
items within --limit.

A scheduled or enqueued message counts as an item once it's due, but gets its ID
only from the next publish or pull. Until then, its ID is "-", or 0 in JSON.

--dead lists dead letters, which are items whose last attempt failed. It checks
every subscription unless you specify a subscription or a queue, and --limit
applies to each subscription separately. Use "tundish unpark" to retry them.

--scheduled lists the items that will be published later, soonest first. On a
terminal, it prints a table with local times. In JSON, "scheduled" is the number
to pass to "tundish unschedule", and "at" is the time in Unix seconds. Periodic
jobs from Go programs are listed afterward with their next run times, in a
second table on a terminal and on standard error otherwise.`

// List returns the command tundish list.
func List(env *cli.Env) *cobra.Command {
	var flags listFlags
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "list [QUEUE]",
		Short: "List the queues, or the items of a queue",
		Long:  listHelp,
		Example: `  tundish list
  tundish list ci --limit 5
  tundish list ci --unacked --subscription builds
  tundish list --dead
  tundish list ci --key ci:web --since 2h --text '"ok":false'
  tundish list --scheduled`,
		Args: cli.Operands("[QUEUE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := flags.buildRequest(env, cmd, args)
			if err == nil {
				err = flags.applyFilters(env, cmd, &request)
			}
			if err != nil {
				return err
			}

			notesCut := !cmd.Flags().Changed("limit") && !isNoteParsed(env)
			return env.ReadInbox(cmd.Context(), func(in *app.Internal) error {
				if flags.scheduled {
					return listScheduled(cmd.Context(), env, in, request, notesCut)
				}
				if len(args) == 0 && !flags.selectsItems() {
					noteIdleFlags(env, cmd)
					return listQueues(cmd.Context(), env, in)
				}
				return listItems(cmd.Context(), env, in, request, notesCut)
			})
		},
	})
	cmd.Flags().BoolVar(&flags.unacked, "unacked", false, "only items that no subscription has acked")
	cmd.Flags().BoolVar(&flags.parked, "parked", false, "an alias for --dead")
	cmd.Flags().BoolVar(&flags.parked, "dead", false, "only dead letters: items that failed on every attempt")
	cmd.Flags().StringVar(&flags.subscription, "subscription", "", "check only the subscription `NAME`; makes QUEUE optional")
	cmd.Flags().StringVar(&flags.key, "key", "", "only items with this `KEY`")
	cmd.Flags().StringVar(&flags.since, "since", "", "only items from the last `DURATION`, such as 2h, or since a given time")
	cmd.Flags().StringVar(&flags.text, "text", "", "only items whose payload contains this `TEXT`, as list prints it")
	cmd.Flags().BoolVar(&flags.scheduled, "scheduled", false, "list scheduled items and periodic jobs")
	cmd.Flags().StringVar(&flags.limit, "limit", "50", "list the newest `N` items; -1 for all, 0 for none")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print JSON lines, even on a terminal")
	return cmd
}

// isNoteParsed reports whether a program would take a note for part of the list, as after 2>&1 | jq. An agent's
// shell merges the two streams too, but there the model reads them (SURE-2.1).
func isNoteParsed(env *cli.Env) bool {
	return !env.IsScreen(env.Stderr) && !env.IsInAgent() && isSameStream(env.Stdout, env.Stderr)
}

func isSameStream(a, b *os.File) bool {
	first, err := a.Stat()
	if err != nil {
		return false
	}
	second, err := b.Stat()
	if err != nil {
		return false
	}
	return os.SameFile(first, second)
}

func (f listFlags) buildRequest(env *cli.Env, cmd *cobra.Command, args []string) (request app.List, err error) {
	request = app.List{Unacked: f.unacked, Parked: f.parked, Subscription: f.subscription}
	if f.parked && f.unacked {
		return request, cli.Usage("leave one of them out", "--dead (or --parked) and --unacked were both given")
	}

	if cmd.Flags().Changed("subscription") {
		showsStates := (env.JSON || env.Tabular()) && !f.scheduled
		if !f.unacked && !f.parked && !showsStates {
			return request, cli.Usage("add --unacked or --dead, or --json for the states of items", "--subscription %s selects nothing by itself", f.subscription)
		}
		if err := inbox.CheckSubscription(f.subscription); err != nil {
			return request, err
		}
	}

	if len(args) == 1 {
		if request.Queue = args[0]; request.Queue == "" {
			return request, cli.Usage("leave it out to list the queues", "the queue name is empty")
		}
	}
	request.Limit, err = cli.Number("limit", f.limit, -1)
	return request, err
}

func listQueues(ctx context.Context, env *cli.Env, in *app.Internal) error {
	queues, err := in.QueuesWithDue(ctx)
	if err != nil {
		return err
	}

	if env.Tabular() && len(queues) == 0 && !env.Absent(ctx) {
		env.Note("no queue has items")
	}
	if env.Tabular() {
		t := cli.Table{Head: []string{"QUEUE", "ITEMS"}}
		for _, q := range queues {
			t.Rows = append(t.Rows, []string{domain.Escape(q.Queue), strconv.FormatInt(q.Count, 10)})
		}
		env.PrintTable(t)
		return nil
	}
	for _, q := range queues {
		env.PrintResult(q, "%s\t%d\n", domain.Escape(q.Queue), q.Count)
	}
	return nil
}

// selectsItems reports whether the flags name the items to list even without a queue. With --unacked, the command lists
// the queues, as the docs promise.
func (f listFlags) selectsItems() bool { return f.parked || f.subscription != "" && !f.unacked }

// noteIdleFlags names the flags that the list of queues ignores (SURE-1).
func noteIdleFlags(env *cli.Env, cmd *cobra.Command) {
	for _, name := range []string{"unacked", "limit"} {
		if cmd.Flags().Changed(name) {
			env.Note("--%s has no effect without a QUEUE, so these are all queues", name)
		}
	}
}

// applyFilters checks the flags that select items, and copies them into request.
func (f listFlags) applyFilters(env *cli.Env, cmd *cobra.Command, request *app.List) error {
	var filters []string
	for _, name := range []string{"key", "since", "text"} {
		if cmd.Flags().Changed(name) {
			filters = append(filters, "--"+name)
		}
	}
	if f.unacked {
		filters = append(filters, "--unacked")
	}
	if f.parked {
		filters = append(filters, "--dead (or --parked)")
	}

	switch {
	case f.scheduled && len(filters) > 0:
		return cli.Usage("leave one of them out", "%s is not for --scheduled", filters[0])
	case request.Queue == "" && !f.selectsItems() && len(filters) > 0 && filters[0] != "--unacked":
		return cli.Usage("name a queue", "%s selects items of one queue", filters[0])
	}

	if cmd.Flags().Changed("key") {
		request.Key = &f.key
	}
	request.Text = f.text

	if !cmd.Flags().Changed("since") {
		return nil
	}
	now, err := env.Now(cmd.Context())
	if err != nil {
		return err
	}
	request.Since, err = localtime.Past(f.since, now, time.Local)
	return withFlagName("since", err)
}
