package inboxcmd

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
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Subscriptions returns the command tundish subscriptions.
func Subscriptions(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "subscriptions [NAME]",
		Short: "List subscriptions with their settings and backlogs",
		Long: `List the subscriptions with their settings, subscribers and backlogs. Settings
that have their default values are omitted.

The unread count is for the subscriber that is furthest behind, and excludes
items that the filter rejects. If filtering every item would take too long, the
count is marked "at most".

With NAME, describe that subscription, test its settings against the newest
items, and print the commands that would recreate it.`,
		Example: "  tundish subscriptions\n  tundish subscriptions builds\n  tundish subscriptions builds --jq .rules.filter",
		Args:    cli.Operands("[NAME]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			return env.WithService(ctx, service.Command, func(s *service.Service) error {
				if err := env.NoteAbsent(ctx); err != nil {
					return err
				}
				overview, bounds, err := service.ReadOverview(ctx, s.Inbox)
				if err != nil {
					return err
				}
				all := service.DescribeSubscriptions(overview, bounds, "")
				if len(args) == 0 {
					listSubscriptions(env, all)
					return nil
				}
				at := slices.IndexFunc(all, func(info service.SubscriptionInfo) bool { return info.Subscription == args[0] })
				if at < 0 {
					return newNoSubscriptionError(ctx, env, s.Inbox, args[0])
				}
				describeSubscription(ctx, env, s, all[at], bounds)
				return nil
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per subscription")
	return cmd
}

func newNoSubscriptionError(ctx context.Context, env *cli.Env, in *app.Internal, name string) error {
	all, err := service.ReadDirectory(ctx, in)
	if err != nil {
		return err
	}
	return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no subscription %q", domain.Shorten(name)), Remedy: env.NoSubscriptionRemedy(all, name)}
}

// maxListedRuleBytes keeps the long rules of recipes from filling the list.
const maxListedRuleBytes = 150

func listSubscriptions(env *cli.Env, all []service.SubscriptionInfo) {
	t := cli.Table{Head: []string{"SUBSCRIPTION", "QUEUE", "UNREAD", "LEASED", "DEAD", "SUBSCRIBERS"}}
	for _, info := range all {
		var subscribers, notes []string
		for _, lag := range info.Subscribers {
			subscribers = append(subscribers, lag.Subscriber)
		}
		queue, rules := domain.Escape(info.Queue), domain.Escape(info.FlagText())

		if !env.Tabular() {
			env.PrintResult(info, "%s\tqueue=%s\tunread=%d\tleased=%d\tparked=%d\tsubscribers=%s\trules=%s%s\n",
				info.Subscription, queue, info.Unread, info.Leased, info.Parked, strings.Join(subscribers, ","), rules, info.Field())
			continue
		}

		if rules != "" {
			notes = append(notes, humanize.OneLine(rules, maxListedRuleBytes))
		}
		for _, note := range info.Notes {
			notes = append(notes, "note: "+domain.Escape(note))
		}
		t.Rows = append(t.Rows, []string{info.Subscription, queue, info.Figure(info.Unread), number(info.Leased), number(info.Parked), strings.Join(subscribers, ", ")})
		t.Notes = append(t.Notes, notes)
	}

	env.PrintTable(t)
	if len(all) == 0 && env.Tabular() {
		env.Note("there are no subscriptions; tundish subscribe NAME --as WHO --queue QUEUE creates one")
	}
}

// subscriptionJSON is the output for one named subscription.
type subscriptionJSON struct {
	service.SubscriptionInfo
	Commands []string `json:"commands"`
}

func describeSubscription(ctx context.Context, env *cli.Env, s *service.Service, info service.SubscriptionInfo, bounds service.Bounds) {
	if env.JSON {
		described := subscriptionJSON{info, []string{}}
		for _, words := range info.Commands() {
			described.Commands = append(described.Commands, env.CommandLine(words...))
		}
		env.PrintJSON(described)
		return
	}

	var fields cli.Fields
	fields.AddVerbatim("Subscription", info.Subscription)
	addRules(&fields, info)
	fields.Add("Subscribers", subscriberLines(env, info, bounds))
	if jobs.GrantsLeases(info.Rules) || info.Parked > 0 {
		word := "parked" // scripts may look for it
		if env.Tabular() {
			word = "dead"
		}
		fields.Add("Jobs", fmt.Sprintf("%d leased, %d %s", info.Leased, info.Parked, word))
	}
	if rehearsal, unusable := s.Rehearse(ctx, "", info.Rules); unusable == nil && info.Rules.Filter != "" {
		fields.Add("Newest items", rehearsal.Summary())
		info.Notes = slices.Compact(slices.Sorted(slices.Values(append(info.Notes, rehearsal.Notes...))))
	}
	for _, note := range info.Notes {
		fields.Add("Note", note)
	}
	env.PrintFields("", fields)
	for i, words := range info.Commands() {
		if i == 0 {
			env.Print("\nTo create it again:\n")
		}
		env.PrintCommand("  ", words...)
	}
}

// addRules describes the queue and the rules of a subscription in words.
func addRules(fields *cli.Fields, info service.SubscriptionInfo) {
	fields.AddVerbatim("Queue", info.Queue)
	fields.Add("Delivery", deliveryMode(info.Rules))
	for _, flag := range info.Flags() {
		if flag.IsSwitch() {
			flag.Value = "yes"
		}
		if flag.Name != "share" && flag.Name != "consume" {
			fields.AddVerbatim(ruleLabel(flag), flag.Value)
		}
	}
}

func ruleLabel(flag ruleflags.Flag) string {
	return strings.ToUpper(flag.Name[:1]) + strings.ReplaceAll(flag.Name[1:], "-", " ")
}

func deliveryMode(rules inbox.Rules) string {
	switch {
	case jobs.GrantsLeases(rules):
		return fmt.Sprintf("each item is leased to one subscriber for %s, until it is acked or has had %s",
			humanize.Span(rules.Lease), humanize.Count(rules.MaxAttempts, "attempt"))
	case rules.Share == inbox.One:
		return "each item goes to one subscriber, and is done once it is pulled"
	case rules.Consume == inbox.OnAck:
		return "every subscriber gets each item, and only the first ack succeeds"
	case rules.Share == inbox.All:
		return "every subscriber gets each item"
	}
	return "" // the rules cannot be used
}

func subscriberLines(env *cli.Env, info service.SubscriptionInfo, bounds service.Bounds) string {
	var b strings.Builder
	for _, lag := range info.Subscribers {
		bound := bounds.Of(info.Subscription, lag.Subscriber)
		fmt.Fprintf(&b, "%s has %s unread", lag.Subscriber, bound.Figure(lag.Unread))
		if bound.UnreadIsBound {
			b.WriteString(" (a pull may skip some of them)")
		} else if lag.Unread > 0 {
			b.WriteString(", the oldest for " + humanize.Span(lag.Age))
		}
		if lag.NextAt > env.Clock.Now().Unix() && lag.NextAt != inbox.Suspended {
			b.WriteString(", and is next due at " + env.LocalTime(lag.NextAt))
		}
		b.WriteString("\n")
	}
	return b.String()
}
