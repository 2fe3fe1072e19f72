package inboxcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/tasks"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// printItem prints an item for a person, with its payload as indented JSON, or a file's task as its text.
func printItem(env *cli.Env, item inbox.Item) {
	env.Print("%s\n", env.Bold(domain.Escape(fmt.Sprintf("item %d of %s", item.ID, item.Queue))))
	var fields cli.Fields
	fields.Add("Published", env.LocalTime(item.CreatedAt))
	if item.ExpiresAt != 0 {
		fields.Add("Expires", env.LocalTime(item.ExpiresAt))
	}
	_, isTask := tasks.KeyOf(item.Key)
	if item.Key != nil && !isTask {
		fields.AddVerbatim("Key", *item.Key)
	}
	env.PrintFields("", fields)
	env.Print("\n")
	if isTask {
		printText(env, humanize.PayloadText(item.Payload, len(item.Payload)))
		return
	}
	env.PrintIndented(env.EscapeJSON(item.Payload))
}

// maxRejections is how many subscriptions that reject an item get a paragraph each. Each watched branch
// has a subscription that rejects the news of all others.
const maxRejections = 5

// printDeliveries says what has become of an item in each subscription (ASK-2).
func printDeliveries(ctx context.Context, env *cli.Env, in *app.Internal, item app.Job, deliveries []jobs.Delivery) error {
	if len(deliveries) == 0 {
		all, err := service.ReadDirectory(ctx, in)
		env.Print("\n")
		env.PrintParagraph("", all.UnreadQueueNote(item.Queue))
		return err
	}

	var rejecting []string
	for _, d := range deliveries {
		if d.State == jobs.Rejected {
			if rejecting = append(rejecting, d.Subscription); len(rejecting) > maxRejections {
				continue
			}
		}

		env.Print("\n%s\n", env.Bold(d.Subscription+": "+d.State.Word()))
		env.PrintParagraph("  ", d.Explanation)
		env.PrintFields("  ", deliveryFields(env, d))
		printHistory(env, item.History.In(d.Subscription), d.PostponedAgainAt)
		if d.Resume != "" {
			env.Print("  To resume: %s\n", domain.Escape(d.Resume))
		}
		if d.CanRetry {
			env.PrintCommand("  To retry: ", "unpark", number(item.ID), "--subscription", d.Subscription)
		}
	}

	if len(rejecting) > maxRejections {
		env.Print("\n")
		env.PrintParagraph("", "These reject it too: "+strings.Join(rejecting[maxRejections:], ", "))
	}
	return nil
}

// maxShownFilterBytes keeps the long filters of recipes from filling the screen.
const maxShownFilterBytes = 200

func deliveryFields(env *cli.Env, d jobs.Delivery) (fields cli.Fields) {
	if since := cmp.Or(d.RetryingSince, d.At); since != 0 {
		fields.Add("Since", env.LocalTime(since))
	}
	if d.PostponedAgainAt != 0 {
		fields.Add("Last run", env.LocalTime(d.PostponedAgainAt))
	}
	if d.Until != 0 {
		fields.Add("Until", env.LocalTime(d.Until))
	}
	if len(d.Filter) <= maxShownFilterBytes {
		fields.AddVerbatim("Filter", d.Filter)
	}
	fields.Add("Note", d.Note)
	fields.Add("Error", d.Error)
	return fields
}
