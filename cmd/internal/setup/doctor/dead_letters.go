package doctor

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/tasks"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// addDeadLetters reports a subscription's dead letters, with the commands that retry them and give up on them (JOB-7.7).
func (d *diagnosis) addDeadLetters(ctx context.Context, in *app.Internal, sub app.SubscriptionStatus, all []app.SubscriptionStatus) {
	const most = 5
	listed := sub.ParkedItems[:min(most, len(sub.ParkedItems))]
	var ids []string
	for _, lease := range listed {
		ids = append(ids, strconv.FormatInt(lease.Item, 10))
	}

	what := fmt.Sprintf("%s has %s on which every attempt failed: %s", sub.Subscription, humanize.Count(sub.Parked, "item"), strings.Join(ids, ", "))
	if left := sub.Parked - int64(len(ids)); left > 0 {
		what += fmt.Sprintf(" and %d more", left)
	}
	if sub.Rules.OrderByKey {
		what += "; a failed job holds up the later ones with its key"
	}

	command := func(name string, flags ...string) string {
		return d.commandLine(slices.Concat([]string{name}, ids, flags)...)
	}
	remedy := "to try again: " + command("unpark", "--subscription", sub.Subscription)
	canCancel := jobs.GrantsLeases(sub.Rules) && !sharesQueue(sub, all)
	giveUp := "; to give up: "
	if canCancel && includesTask(ctx, in, listed) {
		giveUp = "; to give up, check off each task or remove it from its file, and then run: "
	}
	switch {
	case canCancel && matchesScheduledNumber(ctx, in, listed):
		remedy += giveUp + command("cancel", "--yes")
	case canCancel:
		remedy += giveUp + command("cancel")
	case len(sub.Subscribers) > 0:
		remedy += "; to give up in this subscription only: " + command("ack", "--subscription", sub.Subscription, "--as", sub.Subscribers[0].Subscriber)
	}
	d.bad("parked", what, remedy)
}

// sharesQueue reports whether another subscription reads sub's queue, and would therefore also lose a canceled item.
func sharesQueue(sub app.SubscriptionStatus, all []app.SubscriptionStatus) bool {
	return slices.ContainsFunc(all, func(other app.SubscriptionStatus) bool {
		return other.Queue == sub.Queue && other.Subscription != sub.Subscription
	})
}

// includesTask reports whether one of the items came from a task file, in which case the next run would queue it again
// after a cancel (TASK-3.5). If a lookup fails, cancel still prints that warning itself.
func includesTask(ctx context.Context, in *app.Internal, deadLetters []inbox.Lease) bool {
	return slices.ContainsFunc(deadLetters, func(lease inbox.Lease) bool {
		view, err := in.Item(ctx, lease.Item)
		if err != nil {
			return false
		}
		_, isTask := tasks.KeyOf(view.Item.Key)
		return isTask
	})
}

// matchesScheduledNumber reports whether the id of one of the items is also the number of a scheduled message, in which
// case cancel needs confirmation (JOB-7.3). If a lookup fails, cancel is left to ask.
func matchesScheduledNumber(ctx context.Context, in *app.Internal, deadLetters []inbox.Lease) bool {
	return slices.ContainsFunc(deadLetters, func(lease inbox.Lease) bool {
		queue, err := in.ScheduledQueue(ctx, lease.Item)
		return err == nil && queue != ""
	})
}
