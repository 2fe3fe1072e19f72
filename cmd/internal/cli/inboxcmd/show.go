package inboxcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Show returns the command tundish show.
func Show(env *cli.Env) *cobra.Command {
	var onlyHistory bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "show ID",
		Short: "Show an item and its delivery status",
		Long: `Print one item. On a terminal, also show its state in each subscription, or why
it hasn't been delivered. That explanation uses the current filters, because
tundish doesn't record the results of earlier ones. A job's history lists its
first and most recent failures: errors, postponements and lost leases.

When piped, the item and its acks are printed as indented JSON. --json adds
"deliveries" and "history", which contain the details shown on a terminal. It
also adds "states", which gives the item's state in each subscription that uses
--share one: waiting, running, retrying, done, dead or skipped.`,
		Example: "  tundish show 17\n  tundish show 17 --history",
		Args:    cli.Operands("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var tags Tags
			id, err := tags.ID(args[0])
			if err != nil {
				return explainOtherKind(cmd.Context(), env, args[0], err)
			}
			return env.WithInbox(cmd.Context(), func(in *app.Internal) error {
				if err := tags.Check(cmd.Context(), in); err != nil {
					return err
				}
				item, err := in.Job(cmd.Context(), id)
				if domain.CodeOf(err) == domain.NotFound && env.Absent(cmd.Context()) {
					return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no item %d", id), Err: env.NoDatabase()}
				}
				if err != nil {
					return err
				}
				if onlyHistory {
					return printHistoryLines(env, item.History)
				}
				return showItem(cmd.Context(), env, in, item)
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print JSON on one line")
	cmd.Flags().BoolVar(&onlyHistory, "history", false, "print only the job's failures, as one JSON object per line")
	return cmd
}

// explainOtherKind gives the error about an operand that is not an item's id a better remedy, if the operand
// names something else.
func explainOtherKind(ctx context.Context, env *cli.Env, name string, notAnID error) error {
	advice := ""
	_ = env.WithInbox(ctx, func(in *app.Internal) error { // without names there is no advice
		all, err := service.ReadDirectory(ctx, in)
		if err != nil {
			return err
		}
		advice = env.KindAdvice(all, name)
		return nil
	})
	if isNumber := strings.Trim(name, "0123456789") == ""; advice == "" || isNumber {
		return notAnID
	}
	return cli.Usage(advice, "%q is not an item's id", domain.Shorten(name))
}

func showItem(ctx context.Context, env *cli.Env, in *app.Internal, item app.Job) (err error) {
	var deliveries []jobs.Delivery
	if env.JSON || env.Tabular() { // scripts compare the output of a pipe (LIB-11.3)
		if deliveries, err = service.Deliveries(ctx, in, item.Item); err != nil {
			return err
		}
	} else {
		item = app.Job{ItemView: withGivenReasons(item.ItemView)}
	}

	object := withDeliveries(item.JSON(), deliveries)
	switch mail := service.TextOf(item.Item); {
	case env.JSON:
		return env.PrintRaw(object)
	case !json.Valid(object):
		return &domain.Error{
			Code: domain.Corrupt, Text: fmt.Sprintf("the payload of item %d is not JSON", item.ID),
			Remedy: "tundish check finds other damage",
		}
	case !env.IsSurelyForPerson():
		env.PrintIndented(env.EscapeJSON(object))
		return nil
	case mail != "":
		printMail(env, item.Item, mail)
		if err := printAnswers(ctx, env, in, item.ID); err != nil {
			return err
		}
	default:
		printItem(env, item.Item)
	}

	return printDeliveries(ctx, env, in, item, deliveries)
}

// printMail prints the text of an item for a person, below a line that says where it is from (CMD-0.9).
func printMail(env *cli.Env, item inbox.Item, text string) {
	heading := fmt.Sprint("mail ", item.ID)
	message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	if isMessage {
		heading += " from " + message.From
	}
	if to := inbox.MailboxOwner(item.Queue); to != "" {
		heading += " to " + to
	}
	now := env.Clock.Now().Local()
	heading += ", " + humanize.Clock(cmp.Or(message.SentAt, item.CreatedAt), now)
	if message.DueAt != 0 {
		heading += ", due " + humanize.Clock(message.DueAt, now)
	}
	if message.Re != 0 {
		heading += fmt.Sprint(", answers mail ", message.Re)
	}

	env.Print("%s\n\n", env.Bold(domain.Escape(heading)))
	printText(env, text)
}

// printAnswers prints the answers to a message (WEB-9.5).
func printAnswers(ctx context.Context, env *cli.Env, in *app.Internal, message int64) error {
	answers, err := service.Answers(ctx, in, message)
	if err != nil {
		return err
	}
	for _, answer := range answers {
		env.Print("\n")
		printMail(env, answer, service.TextOf(answer))
	}
	return nil
}

func printText(env *cli.Env, text string) {
	for line := range strings.Lines(text) {
		line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    ")
		env.Print("%s\n", domain.Escape(line))
	}
}
