package service

import (
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/jobs"
)

// ResumeCommand returns the arguments of the command that ends the pause of a subscription.
func ResumeCommand(subscription string) []string {
	return []string{"pause", "--lift", "--subscription", subscription}
}

// addPause reports a paused subscription, because only a person ends its pause (SUB-9.6).
func (status *Status) addPause(sub app.SubscriptionStatus) {
	status.add(Finding{
		About: AboutPause, Weight: Attention, Queue: sub.Queue, Subscription: sub,
		Text:    fmt.Sprintf("the subscription %s is paused, so it gives out no jobs", sub.Subscription),
		Command: ResumeCommand(sub.Subscription),
	})
}

// CanPause reports whether the subscription is of a kind that can be paused.
func (info SubscriptionInfo) CanPause() bool { return jobs.CanPause(info.Rules) }
