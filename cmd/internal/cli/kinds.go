package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// promptPrefix begins the id of each prompt of the outbox.
const promptPrefix = "ob_"

// KindAdvice says what a name is, and which command shows that kind of thing (SURE-5). It is for a name
// that is not of the kind which the command takes. It returns "" if nothing has the name.
func (env *Env) KindAdvice(all service.Directory, name string) string {
	_, isSubscription := all.Subscription(name)
	switch {
	case isSubscription:
		return name + " is a subscription, which this shows: " + env.CommandLine("subscriptions", name)
	case slices.Contains(all.QueueNames(), name):
		return name + " is a queue, whose items this shows: " + env.CommandLine("list", name)
	case slices.Contains(all.SubscribersOf(""), name):
		return name + " is a subscriber, whose subscriptions this shows: " + env.CommandLine("subscriptions")
	case strings.HasPrefix(name, promptPrefix):
		return "that is the id of a prompt, which this shows: " + env.CommandLine("outbox", "show", name)
	case name != "" && strings.Trim(name, "0123456789") == "":
		return "that may be the id of an item, which this shows: " + env.CommandLine("show", name)
	}
	return ""
}

// NoSubscriptionRemedy returns the remedy for a name that is not that of a subscription.
func (env *Env) NoSubscriptionRemedy(all service.Directory, name string) string {
	if advice := env.KindAdvice(all, name); advice != "" {
		return advice
	}
	if similar := domain.Similar(name, all.SubscriptionNames()); similar != "" {
		return "did you mean " + similar + "?"
	}
	return "tundish subscriptions lists them"
}

// NoteIfQueueMissing prints a note if a queue has no items, scheduled messages or subscriptions, because its name
// may be mistyped (CARE-6.7). It reports whether it did. It ignores errors, because the command has
// already read the database.
func (env *Env) NoteIfQueueMissing(ctx context.Context, in *app.Internal, queue string) (missing bool) {
	all, err := service.ReadDirectory(ctx, in)
	if err != nil || slices.Contains(all.QueueNames(), queue) {
		return false
	}
	if scheduled, err := in.ListScheduled(ctx, queue, 1); err != nil || len(scheduled) > 0 {
		return false
	}

	remedy := "tundish list names the queues"
	if advice := env.KindAdvice(all, queue); advice != "" {
		remedy = advice
	} else if name := domain.Similar(queue, all.QueueNames()); name != "" {
		remedy = "did you mean " + domain.Shorten(name) + "?"
	} else if advice := adviceFor(queue, commandMeanings()); advice != "" {
		remedy = advice
	} else if queue == "subscriptions" {
		remedy = "tundish subscriptions lists those"
	}
	env.Note("there is no queue %q; %s", domain.Shorten(queue), remedy)
	return true
}
