package runner

import (
	"context"
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/jobs"
	"github.com/tundish-go/tundish/internal/private"
)

// leaseSeconds is the lease of a subscription that a runner creates. It can be short, because it is renewed.
const leaseSeconds = 60

// subscribe creates the subscription if it is missing and a queue is named, checks it, and sets r.rules (WORK-1).
func (r *runner) subscribe(ctx context.Context) error {
	if r.Queue != "" {
		rules := inbox.DefaultRules(r.Queue)
		rules.Share, rules.Consume, rules.Limit, rules.Lease = inbox.One, inbox.OnAck, 1, leaseSeconds
		if err := private.InboxOf(r.service.Inbox).CreateSubscription(ctx, r.Subscription, r.Subscriber, rules, r.logger()); err != nil {
			return err
		}
	}

	sub, exists, err := r.service.Inbox.Subscription(ctx, r.Subscription)
	switch {
	case err != nil:
		return err
	case !exists:
		return &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("there is no subscription %q", r.Subscription), Remedy: "add --queue QUEUE to create it",
		}
	case sub.Broken != "": // Consume says what is wrong with it
	case r.Queue != "" && r.Queue != sub.Rules.Queue:
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the subscription %q reads the queue %q, not %q", sub.Name, sub.Rules.Queue, r.Queue),
			Remedy: "choose another name, or remove it first: " + r.CommandLine("delete", sub.Name),
		}
	case !jobs.AreLeased(sub):
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the subscription %q does not lease its items", sub.Name),
			Remedy: "give it --share one and --consume on-ack, or choose a new name and add --queue " + sub.Rules.Queue,
		}
	case sub.Rules.Template != "":
		r.Note("the template of %s has no effect: the program gets each payload", sub.Name)
	}
	r.rules = sub.Rules
	return nil
}

// rereadRules notices a change of the rules during the run. After an error, the earlier ones stay.
func (r *runner) rereadRules(ctx context.Context) {
	if sub, exists, err := r.service.Inbox.Subscription(ctx, r.Subscription); err == nil && exists && jobs.AreLeased(sub) {
		r.rules = sub.Rules
	}
}
