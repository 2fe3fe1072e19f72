package setup

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Subscription is the subscription that init gives a role, or all sessions of a host. It is zero if there is
// none.
type Subscription struct {
	Subscriber  string // the role, or else the host's name, whose subscriptions all of its sessions read
	Name, Queue string
	New         bool // the subscriber does not have it yet

	rules inbox.Rules // for creating it
}

// subscriptionFor returns the subscription that a host's hook will read. It changes nothing (SETUP-8).
func (plan *Plan) subscriptionFor(ctx context.Context, h settings.Settings) (Subscription, error) {
	r := plan.Request
	asked := r.Queue != "" || r.Recipe != ""
	needsLookup := asked || r.Role != "" && !r.Preview // a role may have one already
	if r.NoSubscribe || r.ByBranch() || !needsLookup {
		return Subscription{}, nil
	}

	subscriber := cmp.Or(r.Role, h.Name)
	if _, err := inbox.Mailbox(subscriber); err != nil {
		return Subscription{}, err
	}
	var bindings []app.BindingStatus
	err := plan.deps.Database.WithInbox(ctx, func(in *app.Internal) (err error) {
		bindings, err = in.Status(ctx)
		return err
	})
	if err != nil {
		return Subscription{}, err
	}
	return chooseSubscription(r, subscriber, bindings)
}

// chooseSubscription returns an existing subscription of the subscriber that fits the request, or else a new
// one.
func chooseSubscription(r Request, subscriber string, bindings []app.BindingStatus) (Subscription, error) {
	sub := Subscription{Subscriber: subscriber, Name: r.SubscriptionName, Queue: r.Queue, New: true}
	var recipe recipes.Recipe
	if r.Recipe != "" {
		var err error
		if recipe, err = recipes.Get(r.Recipe); err != nil {
			return sub, err
		}
		sub.Name, sub.Queue = cmp.Or(sub.Name, recipe.Name), recipe.Queue
	}

	for _, b := range bindings {
		queueFits := inbox.MailboxOwner(b.Queue) == "" && (sub.Queue == "" || b.Queue == sub.Queue)
		nameFits := r.Recipe == "" || b.Subscription == sub.Name
		if b.Subscriber == subscriber && queueFits && nameFits {
			return Subscription{Subscriber: subscriber, Name: b.Subscription, Queue: b.Queue}, nil
		}
	}
	if sub.Queue == "" {
		return Subscription{}, nil
	}

	if err := inbox.CheckQueue(sub.Queue); err != nil {
		return sub, err
	}
	sub.Name = cmp.Or(sub.Name, sub.Queue)
	if err := inbox.CheckSubscription(sub.Name); err != nil {
		return sub, &domain.Error{Code: domain.Invalid, Text: "the subscription needs a name", Err: err, Remedy: "give one with --name"}
	}
	for _, b := range bindings {
		if b.Subscription == sub.Name && b.Queue != sub.Queue {
			return sub, nameTaken(sub, b.Queue)
		}
	}

	sub.rules = inbox.Rules{Queue: sub.Queue}
	if r.Recipe != "" {
		sub.rules.Filter, sub.rules.Template = recipe.Filter, recipe.TemplateFor(false)
	}
	if r.NamesSessions() { // each item goes to one session
		sub.rules.Share = inbox.One
	}
	return sub, nil
}

// nameTaken returns the error for an existing subscription of the same name that reads another queue.
func nameTaken(wanted Subscription, queue string) error {
	return domain.Invalidf("give another name with --name", "the subscription %s reads the queue %s, not %s", wanted.Name, queue, wanted.Queue)
}

// subscribe creates or joins the subscription that the request asks for, either for the role or for
// all sessions of the host. For a role, it also creates the mailbox.
func (plan *Plan) subscribe(ctx context.Context, o *Outcome) error {
	r, db := plan.Request, plan.deps.Database
	if r.Remove || r.NoSubscribe {
		return nil
	}

	sub, err := plan.subscriptionFor(ctx, o.Host) // again, since the plan for another host may have created it
	if err == nil && sub.New {
		err = db.WithService(ctx, service.Command, func(s *service.Service) (err error) {
			o.Subscribed, err = joinOrCreate(ctx, s, sub)
			return err
		})
	}
	if err != nil || r.Role == "" {
		return err
	}

	return db.WithInbox(ctx, func(in *app.Internal) (err error) {
		if err = in.OpenMailbox(ctx, r.Role); err == nil {
			o.Inherits, err = inheritHostMail(ctx, in, o.HostPlan)
		}
		return err
	})
}

// joinOrCreate binds the subscriber to the subscription of that name, and creates it if there is none.
func joinOrCreate(ctx context.Context, s *service.Service, sub Subscription) (*service.Subscribed, error) {
	request := app.Subscribe{Name: sub.Name, Subscriber: sub.Subscriber}
	done, err := s.Subscribe(ctx, request)
	switch {
	case err == nil && done.Rules.Queue != sub.Queue:
		if done.Bound { // the subscription had no subscriber, so planning could not see it
			err = s.Inbox.Unsubscribe(ctx, sub.Name, sub.Subscriber)
		}
		return nil, cmp.Or(err, nameTaken(sub, done.Rules.Queue))
	case domain.CodeOf(err) == domain.NotFound:
		request.Rules = &sub.rules
		done, err = s.Subscribe(ctx, request)
	}
	if err != nil {
		return nil, err
	}
	return &done, nil
}

// inheritHostMail subscribes the hook's role to the mailbox of the host's name, such as codex. With
// the plugin, sessions received mail under that name, and nobody would read it once the hook
// replaces the plugin (SETUP-10). The role and the host's name share one position, because the
// plugin may deliver again later. inherits is false if neither the plugin nor that mailbox exists.
func inheritHostMail(ctx context.Context, in *app.Internal, p *HostPlan) (inherits bool, err error) {
	mailbox, err := inbox.Mailbox(p.Host.Name)
	if err != nil || p.Role == p.Host.Name || p.Role == "" {
		return false, err
	}
	bindings, err := in.Status(ctx)
	if err != nil {
		return false, err
	}
	hasMailbox := slices.ContainsFunc(bindings, func(b app.BindingStatus) bool { return b.Subscription == mailbox })
	if p.Before.Plugin == "" && !hasMailbox {
		return false, nil
	}

	stored, _, err := in.Subscription(ctx, mailbox)
	if err != nil {
		return false, err
	}
	rules := inbox.Rules{Queue: mailbox, Share: inbox.One, Consume: stored.Rules.Consume}
	_, err = in.Subscribe(ctx, app.Subscribe{Name: mailbox, Subscriber: p.Role, Rules: &rules})
	return true, err
}
