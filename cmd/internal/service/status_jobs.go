package service

import (
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// overdueJobAge is the age of a waiting job, in seconds, from which it needs the user even though others are
// running. Their workers may hang, or be too few.
const overdueJobAge = 24 * 3600

// isWorkingOffBacklog reports whether a subscription's old jobs only wait for their turn, as those of a night do (SEE-1.13).
func isWorkingOffBacklog(sub app.SubscriptionStatus) bool {
	return sub.Running > 0 && sub.Age >= backlogAge && sub.Age < overdueJobAge
}

// addBacklogInProgress mentions a backlog that needs nobody. Without that, doctor would say that nobody is far behind.
func (status *Status) addBacklogInProgress(sub app.SubscriptionStatus) {
	age := humanize.Span(sub.Age)
	if status.Bounds.OfSubscription(sub.Subscription).UnreadIsBound {
		age = "up to " + age
	}
	status.WaitingMail = append(status.WaitingMail, Finding{
		About: AboutBacklog, Weight: Transient, Queue: sub.Queue, Subscription: sub,
		Text:    fmt.Sprintf("%s has %s running; the oldest of the others has waited for %s", sub.Subscription, humanize.Count(sub.Running, "job"), age),
		Command: []string{"list", sub.Queue},
	})
}
