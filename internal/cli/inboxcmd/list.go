package inboxcmd

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/domain/localtime"
)

type listFlags struct {
	subscription, limit string
	key, since, text    string
	unacked, scheduled  bool
	parked              bool
}

// List returns the command tundish list.
func List(env *cli.Env) *cobra.Command {
	var flags listFlags
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "list [QUEUE]",
		Short: "List the queues, or the items of a queue",
		Long: `List the queues and their item counts. With QUEUE, list its newest items as JSON
lines, oldest first. Nothing is marked as read.

--parked lists a subscription's dead letters: items whose last attempt failed.
unpark makes them deliverable again.

--scheduled lists items to be published later, soonest first. A terminal gets
a table with local times. In the JSON lines, "scheduled" is the number to pass
to unschedule, and "at" is the time in Unix seconds.`,
		Example: `  tundish list
  tundish list ci --limit 5
  tundish list ci --unacked --subscription builds
  tundish list ci --parked --subscription builds
  tundish list ci --key ci:web --since 2h --text '"ok":false'
  tundish list --scheduled`,
		Args: cli.Operands("[QUEUE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := flags.buildRequest(cmd, args)
			if err == nil {
				err = flags.applyFilters(env, cmd, &request)
			}
			if err != nil {
				return err
			}
			return env.ReadInbox(cmd.Context(), func(in *app.Inbox) error {
				if flags.scheduled {
					return listScheduled(cmd.Context(), env, in, request)
				}
				if len(args) == 0 {
					return listQueues(cmd.Context(), env, in)
				}
				foundAny := false
				err := in.List(cmd.Context(), request, func(item app.ItemView) error {
					foundAny = true
					return env.PrintRaw(item.JSON())
				})
				if err == nil && !foundAny && !env.Absent(cmd.Context()) {
					NoteIfQueueMissing(cmd.Context(), env, in, request.Queue)
				}
				return err
			})
		},
	})
	cmd.Flags().BoolVar(&flags.unacked, "unacked", false, "only items that no subscription has acked")
	cmd.Flags().BoolVar(&flags.parked, "parked", false, "only items that are parked in --subscription")
	cmd.Flags().StringVar(&flags.subscription, "subscription", "", "with --unacked or --parked: look at this subscription `NAME`")
	cmd.Flags().StringVar(&flags.key, "key", "", "only items with this `KEY`")
	cmd.Flags().StringVar(&flags.since, "since", "", "only items from the last `DURATION`, such as 2h, or since a time")
	cmd.Flags().StringVar(&flags.text, "text", "", "only items whose payload contains this `TEXT`, as list prints it")
	cmd.Flags().BoolVar(&flags.scheduled, "scheduled", false, "items that will be published later")
	cmd.Flags().StringVar(&flags.limit, "limit", "50", "the newest `N` items; -1 for all, 0 for none")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print queues and scheduled items as JSON, also on a terminal")
	return cmd
}

func (f listFlags) buildRequest(cmd *cobra.Command, args []string) (request app.List, err error) {
	request = app.List{Unacked: f.unacked, Parked: f.parked, Subscription: f.subscription}
	if f.parked && f.unacked {
		return request, cli.Usage("leave one of them out", "--parked and --unacked were both given")
	}
	if cmd.Flags().Changed("subscription") {
		if !f.unacked && !f.parked {
			return request, cli.Usage("add --unacked or --parked", "--subscription %s selects nothing by itself", f.subscription)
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

func listQueues(ctx context.Context, env *cli.Env, in *app.Inbox) error {
	queues, err := in.Queues(ctx)
	if err != nil {
		return err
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

// NoteIfQueueMissing prints a note if a queue has neither items nor subscriptions, because its name
// may be mistyped (CARE-6). It reports whether it did. It ignores errors, because the command has
// already read the database.
func NoteIfQueueMissing(ctx context.Context, env *cli.Env, in *app.Inbox, queue string) (missing bool) {
	all, err := in.Overview(ctx)
	if err != nil {
		return false
	}
	var names []string
	for _, q := range all.Queues {
		names = append(names, q.Queue)
	}
	for _, sub := range all.Subscriptions {
		names = append(names, sub.Queue)
	}
	if slices.Contains(names, queue) {
		return false
	}
	remedy := "tundish list names the queues"
	if name := domain.Similar(queue, names); name != "" {
		remedy = "did you mean " + domain.Shorten(name) + "?"
	}
	env.Note("there is no queue %q; %s", domain.Shorten(queue), remedy)
	return true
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
		filters = append(filters, "--parked")
	}
	switch {
	case f.scheduled && len(filters) > 0:
		return cli.Usage("leave one of them out", "%s is not for --scheduled", filters[0])
	case request.Queue == "" && len(filters) > 0 && filters[0] != "--unacked":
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
