package inboxcmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/localtime"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Seek returns the command tundish seek.
func Seek(env *cli.Env) *cobra.Command {
	var as, to string
	cmd := &cobra.Command{
		Use:   "seek NAME --as WHO --to ID|new|all|TIME",
		Short: "Move a subscriber's read position",
		Long: `Move a subscriber's read position and make the subscription due. --to sets where
the next pull starts:

    17     at item 17, or the first item after it
    all    at the oldest retained item (same as start or 0)
    new    after all existing items (same as end)
    2h     two hours ago; 2026-01-31T09:30:00Z and @UNIX_SECONDS also work

Seeking backward redelivers items, including acked ones. Items that you skip by
seeking forward aren't counted as dropped. With --share one, all subscribers
share one position, and acked, leased or dead items aren't redelivered. Seeking
doesn't change acks, leases or counters.

--to subscription:OTHER copies the position of another subscription to the same
queue, which is useful when you rename a worker. If OTHER leases its jobs, the
command fails while any of them are running, retrying or dead. Acks aren't
copied, so any job that was acked beyond that position is delivered again. OTHER
can't be the same as NAME. If it is, the error shows the --to value that
continues from another subscriber's position in NAME.`,
		Example: `  tundish seek builds --as reviewer --to 17
  tundish seek builds new --as reviewer
  tundish seek builds --as reviewer --to 2h
  tundish seek dispatch --as worker --to subscription:shipping`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("to") {
				return cli.Operands("NAME")(cmd, args)
			}
			return cli.Operands("NAME", "[PLACE]")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("as") {
				return cli.Missing(cmd, "--as WHO")
			}
			if len(args) == 2 {
				to = args[1]
			} else if !cmd.Flags().Changed("to") {
				return cli.Missing(cmd, "--to ID|new|all|TIME")
			}
			return seek(cmd.Context(), env, app.Seek{Subscription: args[0], Subscriber: as}, to)
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "the subscriber `WHO`")
	cmd.Flags().StringVar(&to, "to", "", "the `PLACE` where the next pull begins")
	env.AddJSON(cmd)
	return cmd
}

// seek carries out a request. to is the value of --to.
func seek(ctx context.Context, env *cli.Env, request app.Seek, to string) error {
	now, err := env.Now(ctx)
	if err != nil {
		return err
	}

	other, isOther := strings.CutPrefix(to, "subscription:")
	if !isOther {
		if request.To, err = parsePosition(to, now); err != nil {
			return err
		}
	}

	return env.WithExisting(ctx, func(in *app.Internal) error {
		if isOther {
			if request.To, err = service.PlaceOf(ctx, in, other, request, env.CommandLine); err != nil {
				return err
			}
		}

		done, err := session.WithRoleFallback(env.Caller(), &request.Subscriber, func() (app.Sought, error) { return in.Seek(ctx, request) })
		if err != nil {
			return err
		}

		if err := env.Sessions().ForgetSkippedMail(ctx, request, done); err != nil {
			env.Note("skipped items may return if an agent has not answered its last mail: %v", err)
		}

		printSeekResult(env, request, done)
		env.Notes(service.SeekNotes(ctx, in, request, done))
		return nil
	})
}

// parsePosition parses the value of --to. A bare number is the id of an item.
func parsePosition(text string, now int64) (inbox.Place, error) {
	const forms = "use an item's id, new, all, subscription:NAME, @SECONDS of Unix time, a time such as 2026-01-31T09:30:00Z, or a duration such as 2h for two hours ago"
	switch {
	case text == "all", text == "start", text == "0":
		return inbox.Place{}, nil
	case text == "new", text == "end":
		return inbox.Place{New: true}, nil
	case text == "":
		return inbox.Place{}, cli.Usage(forms, "--to is empty")
	case strings.Trim(text, "0123456789") == "":
		at, err := parseTag(text)
		return inbox.Place{Item: at.item}, err
	}

	since, err := localtime.Past(text, now, time.Local)
	if err == nil {
		return inbox.Place{Since: since}, nil
	}
	remedy := forms + localtime.FormsAdvice
	if mayBeTime := strings.ContainsAny(text, "0123456789"); !mayBeTime {
		remedy = "use all, new, an item's id, or a time such as 2h"
	}
	return inbox.Place{}, cli.Usage(remedy, "--to %q is not a position in a queue", domain.Shorten(text))
}

// seekJSON is the result of a seek.
type seekJSON struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"`
	Position     int64  `json:"position"`
	From         int64  `json:"from"`
	Shared       bool   `json:"shared"`
}

func printSeekResult(env *cli.Env, request app.Seek, done app.Sought) {
	name, who := request.Subscription, request.Subscriber
	env.PrintResult(seekJSON{name, who, done.Position, done.From, done.Shared}, "%s %s position %d\n", name, who, done.Position)
	if done.Shared {
		env.Note("the subscribers of %s share one position; it has moved for all of them", name)
	}
	if at := request.To.Item; at > done.Position+1 {
		env.Note("%s has no item %d yet: the next pull begins with the next new item", name, at)
	}
}
