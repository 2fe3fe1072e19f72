package service

import (
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/backlog"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Backlogs returns the backlog of each position in an overview, by subscription and subscriber (SEE-1.14). sessions has the
// agents with sessions on this machine, and may be nil.
func Backlogs(all app.Overview, bounds Bounds, sessions map[string]session.Agent) (backlogs []backlog.Backlog) {
	for _, sub := range all.Subscriptions {
		backlogs = append(backlogs, backlogsOf(sub, bounds, sessions)...)
	}
	return backlogs
}

func backlogsOf(sub app.SubscriptionStatus, bounds Bounds, sessions map[string]session.Agent) (backlogs []backlog.Backlog) {
	readers := sub.Subscribers
	if sub.Rules.Share == inbox.One {
		if len(readers) == 0 && isBranchSubscription(sub) { // it only keeps a position for the next session on its branch
			return nil
		}
		readers = []app.Lag{firstToPull(sub)}
	}

	for _, lag := range readers {
		backlogs = append(backlogs, backlog.Backlog{
			Subscription:   inbox.Subscription{Name: sub.Subscription, Rules: sub.Rules},
			Reader:         lag.Subscriber,
			NextAt:         lag.NextAt,
			IsReaderClosed: Agent{Wake: sessions[lag.Subscriber]}.Closed(),
			Unread:         lag.Unread,
			Age:            lag.Age,
			IsBound:        bounds.Of(sub.Subscription, lag.Subscriber).UnreadIsBound,
			Rejected:       lag.Rejected,
			Running:        sub.Running,
			IsPaused:       sub.Paused,
		})
	}
	return backlogs
}

// firstToPull returns the lag that a subscription's subscribers share, as that of the one which may pull first. It has no
// name if there is none.
func firstToPull(sub app.SubscriptionStatus) app.Lag {
	if len(sub.Subscribers) == 0 {
		return app.Lag{Unread: sub.Unread, Age: sub.Age}
	}

	first := sub.Subscribers[0]
	for _, lag := range sub.Subscribers[1:] {
		isHeldLess := sub.Rules.Every > 0 && lag.NextAt < first.NextAt
		if lag.NextAt != inbox.Suspended && (first.NextAt == inbox.Suspended || isHeldLess) {
			first = lag
		}
	}
	return first
}

// addBacklog reports one of a subscription's backlogs, unless it is fine. One that needs nobody is still mentioned, because
// doctor would otherwise say that nobody is far behind.
func (status *Status) addBacklog(sub app.SubscriptionStatus, b backlog.Backlog, now int64) {
	finding := Finding{About: AboutBacklog, Subscription: sub, Backlog: b, Command: []string{"pull", sub.Subscription, "--as", b.Reader, "--peek"}}
	upTo, age := "", humanize.Span(b.Age)
	if b.IsBound {
		upTo = "up to "
	}

	switch b.StandingAt(now) {
	case backlog.Fine, backlog.Closed: // addClosedBacklogs reports the latter together
		return
	case backlog.Late:
		finding.Agent, finding.Text = b.Reader, lateText(sub, b)
	case backlog.Deserted:
		finding.Weight, finding.Queue = Attention, sub.Queue // a worker may start later
		finding.Text = fmt.Sprintf("%s has no subscriber for its %s; the oldest waits for %s", sub.Subscription, upTo+humanize.Count(b.Unread, "unread item"), upTo+age)
		finding.Command = []string{"subscribe", sub.Subscription, "--as", "WHO"}
	case backlog.InProgress:
		finding.Weight, finding.Queue = Transient, sub.Queue
		finding.Text = fmt.Sprintf("%s has %s running; the oldest of the others has waited for %s", sub.Subscription, humanize.Count(b.Running, "job"), upTo+age)
		finding.Command = []string{"list", sub.Queue}
	case backlog.HeldBack:
		finding.Weight, finding.Queue = Transient, sub.Queue
		finding.Text = fmt.Sprintf("%s keeps %s for its next delivery to %s, because of --every; the oldest has waited for %s",
			sub.Subscription, upTo+humanize.Count(b.Unread, "item"), b.Reader, upTo+age)
	}
	status.add(finding)
}

func lateText(sub app.SubscriptionStatus, b backlog.Backlog) string {
	whoHasNot := b.Reader + " has not"
	if b.IsShared() {
		whoHasNot = "nobody has"
	}

	format := "%s read %s; the oldest waits for %s"
	if b.IsBound {
		format = "%s read up to %s, of which a pull may skip some; the oldest waits for up to %s"
	}
	return fmt.Sprintf(format, whoHasNot, itemsOf(sub, b.Unread), humanize.Span(b.Age))
}

// itemsOf returns words for n items of a subscription, such as "2 messages" or "3 items of builds".
func itemsOf(sub app.SubscriptionStatus, n int64) string {
	if inbox.MailboxOwner(sub.Queue) != "" {
		return humanize.Count(n, "message")
	}
	return humanize.Count(n, "item") + " of " + sub.Subscription
}
