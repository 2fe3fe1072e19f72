package doctor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/forges"
	"github.com/tundish-go/tundish/internal/domain/tasks"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/routes"
)

// checkMail checks all subscriptions and their subscribers.
func (d *diagnosis) checkMail(ctx context.Context, store service.Store, in *app.Inbox, limits func(queue string) inbox.Retention) error {
	since := len(d.findings)
	all, bounds, err := service.ReadOverview(ctx, in)
	if err != nil {
		return err
	}
	d.checkSubscriptions(all.Subscriptions, limits)

	sessions, now := d.deps.Database.Sessions(), d.deps.Now().Local()
	given, _, _ := d.deps.Database.Configuration() // checkInbox has reported its error
	watched := &builds.Builds{
		Inbox: in, Sessions: sessions, Now: d.deps.Now,
		Trust: func() []string { return given.Watch.Trust }, WatchedServers: func() forges.Servers { return given.Watch.Hosts },
	}
	aboutBuilds, err := service.BuildFindings(ctx, watched)
	if err != nil {
		return err
	}
	if d.contacts, err = watched.Contacts(ctx); err != nil {
		return err
	}

	survey, err := service.OutboxView{Store: store, Settings: routes.WithoutReceivers(given.Outbox), Now: d.deps.Now}.Survey(ctx, "")
	if err != nil {
		return err
	}

	slow, err := service.SlowItemFindings(ctx, in, d.commandLine())
	if err != nil {
		return err
	}

	status := service.StatusOf(all, bounds, nil, slices.Concat(service.WakeFindings(ctx, sessions, all, now), aboutBuilds, slow, service.UndeliveredFindings(all, survey, now))...)
	for _, need := range append(status.NeedsUser, status.WaitingMail...) {
		d.addStatusFinding(need)
		if need.About == service.AboutWaking && need.Weight == service.Wrong {
			d.stuck = append(d.stuck, need.Agent)
		}
	}
	hidesBacklog := func(sub app.SubscriptionStatus) bool { return sub.Paused && sub.Unread > 0 }
	if !slices.ContainsFunc(all.Subscriptions, hidesBacklog) {
		d.goodIfNoneSince(since, "subscribers", "no subscriber is far behind")
	}

	for _, b := range d.bindings {
		if b.Counts.Dropped > 0 {
			d.bad("dropped", fmt.Sprintf("retention removed %s that %s had not got from %s", humanize.Count(b.Counts.Dropped, "item"), b.Subscriber, b.Subscription),
				"pull more often, or raise max_items and max_age of the queue "+domain.Escape(b.Queue))
		}
		d.checkExpressions(ctx, in, b)
	}

	d.goodIfNoneSince(since, "parked", "there are no dead letters")
	d.goodIfNoneSince(since, "dropped", "no unread item was lost")
	d.goodIfNoneSince(since, "expressions", "filters and templates work, and are quick")
	return d.checkRememberedLimits(ctx, in, limits)
}

// checkSubscriptions checks the backlog and the recipe of each subscription that the user has made, and
// reports those without subscribers.
func (d *diagnosis) checkSubscriptions(subscriptions []app.SubscriptionStatus, limits func(queue string) inbox.Retention) {
	var deserted []string // subscriptions without subscribers, as for merged branches
	for _, sub := range subscriptions {
		if (inbox.Subscription{Name: sub.Subscription, Rules: sub.Rules}).IsRoute() { // sessions manage these
			continue
		}
		if len(sub.Subscribers) == 0 {
			deserted = append(deserted, sub.Subscription)
		}
		for _, lag := range sub.Subscribers {
			d.checkBacklog(sub, lag, limits(sub.Queue).MaxItems)
			if sub.Share == inbox.One { // the subscribers share one backlog
				break
			}
		}
		d.checkRecipeVersion(sub)
	}
	d.addDeserted(deserted)
}

// checkRememberedLimits reports queues for which the database remembers another owner's limits that differ
// from those of this configuration (RET-5).
func (d *diagnosis) checkRememberedLimits(ctx context.Context, in *app.Inbox, limits func(queue string) inbox.Retention) error {
	held, err := in.HeldLimits(ctx)
	held = slices.DeleteFunc(held, func(l app.QueueLimit) bool { return l.Owner == tasks.LimitOwner || l.Retention() == limits(l.Queue) })
	for _, l := range slices.CompactFunc(held, func(a, b app.QueueLimit) bool { return a.Queue == b.Queue }) {
		d.add("retention", settings.Note, domain.Escape(l.Owner+" has set other limits for "+l.Queue+" than your configuration has"),
			"to see them, run "+d.commandLine("retention"))
	}
	return err
}

// addDeserted reports subscriptions without subscribers. It names the first and counts the
// others.
func (d *diagnosis) addDeserted(subscriptions []string) {
	if len(subscriptions) == 0 {
		return
	}
	what := "nobody subscribes to " + subscriptions[0]
	if more := len(subscriptions) - 1; more > 0 {
		what += " and " + humanize.Count(int64(more), "other subscription")
	}
	d.add("subscribers", settings.Unknown, what, "if nobody will, run "+d.commandLine("delete", subscriptions[0]))
}

// addStatusFinding adds a finding that tundish status also shows.
func (d *diagnosis) addStatusFinding(n service.Finding) {
	switch {
	case n.About == "": // checkExpressions reports the same in more detail
	case n.About == service.AboutDeadLetters:
		d.addParked(n.Subscription)
	case n.About == service.AboutBacklog && n.Weight == service.Wrong:
		format := "%s has left %s of %s unread, the oldest for %s"
		if n.Bound.UnreadIsBound {
			format = "%s has left at most %s of %s unread, the oldest for at most %s"
		}
		d.bad(n.About, fmt.Sprintf(format,
			n.Agent, humanize.Count(n.Lag.Unread, "item"), n.Subscription.Subscription, humanize.Span(n.Lag.Age)), d.backlogRemedy(n.Subscription, n.Agent))
	default:
		state := settings.Note
		if n.Weight == service.Wrong {
			state = settings.Bad
		}
		d.add(n.About, state, n.Text, cmp.Or(n.Remedy, "run "+d.commandLine(n.Command...)))
	}
}

// backlogRemedy returns the remedy for a subscriber that leaves its items unread.
func (d *diagnosis) backlogRemedy(sub app.SubscriptionStatus, subscriber string) string {
	if sub.Paused {
		return "run " + d.commandLine(service.ResumeCommand(sub.Subscription)...)
	}
	if inbox.MailboxOwner(sub.Queue) == subscriber { // unsubscribing would lose messages
		return "let it pull; to look at them, run " + d.commandLine("pull", sub.Subscription, "--as", subscriber, "--peek")
	}
	return "let it pull, or run " + d.commandLine("unsubscribe", sub.Subscription, "--as", subscriber)
}

// checkBacklog reports a subscriber whose unread items keep retention from limiting the queue.
func (d *diagnosis) checkBacklog(sub app.SubscriptionStatus, lag app.Lag, most int64) {
	if lag.NextAt != inbox.Suspended && most > 0 && lag.Unread+lag.Rejected > most {
		d.bad("subscribers", fmt.Sprintf("%s has left %s of %s unread, so that retention cannot cut %s to %d",
			lag.Subscriber, humanize.Count(lag.Unread+lag.Rejected, "item"), sub.Subscription, domain.Escape(sub.Queue), most), d.backlogRemedy(sub, lag.Subscriber))
	}
}

// checkRecipeVersion reports a subscription whose rules are still those of a recipe from an earlier
// release, and were not edited by the user (REC-6).
func (d *diagnosis) checkRecipeVersion(sub app.SubscriptionStatus) {
	if renewed, name := recipes.Renew(sub.Rules); renewed != sub.Rules && len(sub.Subscribers) > 0 {
		d.add("recipes", settings.Note, sub.Subscription+" has the recipe "+name+" of an earlier release",
			"run "+d.commandLine("subscribe", sub.Subscription, "--as", sub.Subscribers[0].Subscriber, "--renew"))
	}
}

// addParked reports dead letters, and the commands that help.
func (d *diagnosis) addParked(sub app.SubscriptionStatus) {
	const most = 5
	var ids []string
	for _, lease := range sub.ParkedItems[:min(most, len(sub.ParkedItems))] {
		ids = append(ids, strconv.FormatInt(lease.Item, 10))
	}

	what := fmt.Sprintf("%s has %s on which every attempt failed: %s", sub.Subscription, humanize.Count(sub.Parked, "item"), strings.Join(ids, ", "))
	if left := sub.Parked - int64(len(ids)); left > 0 {
		what += fmt.Sprintf(" and %d more", left)
	}
	if sub.Rules.OrderByKey {
		what += "; a failed job holds up the later ones with its key"
	}

	named := func(command string, more ...string) string {
		return d.commandLine(slices.Concat([]string{command}, ids, []string{"--subscription", sub.Subscription}, more)...)
	}
	remedy := "to try again: " + named("unpark")
	if len(sub.Subscribers) > 0 {
		remedy += "; to give up: " + named("ack", "--as", sub.Subscribers[0].Subscriber)
	}
	d.bad("parked", what, remedy)
}
