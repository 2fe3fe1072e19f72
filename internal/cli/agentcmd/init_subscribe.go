package agentcmd

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/internal/service"
)

// subscription is the subscription that init gives a role.
type subscription struct {
	who         string // the role of --as, or else the one that all sessions of a host read
	name, queue string
	rules       inbox.Rules // if it is created
	wanted      bool        // it does not exist yet
}

// subscriptionFor finds out which subscription init must create, if any. It changes
// nothing (SETUP-8).
func (s *setup) subscriptionFor(ctx context.Context, who string) (subscription, error) {
	if s.alone || s.byBranch() || s.queue+s.recipe == "" && (s.as == "" || s.print) {
		return subscription{}, nil
	}
	if _, err := inbox.Mailbox(who); err != nil {
		return subscription{}, err
	}
	var bindings []app.BindingStatus
	err := s.env.WithInbox(ctx, func(in *app.Inbox) (err error) {
		bindings, err = in.Status(ctx)
		return err
	})
	if err != nil {
		return subscription{}, err
	}
	made := subscription{who: who, name: s.name, queue: s.queue, wanted: true}
	var recipe recipes.Recipe
	if s.recipe != "" {
		if recipe, err = inboxcmd.FindRecipe(s.recipe); err != nil {
			return made, err
		}
		made.name, made.queue = cmp.Or(made.name, recipe.Name), recipe.Queue
	}
	for _, b := range bindings {
		if b.Subscriber == who && inbox.MailboxOwner(b.Queue) == "" && (made.queue == "" || b.Queue == made.queue) &&
			(s.recipe == "" || b.Subscription == made.name) {
			return subscription{who: who, name: b.Subscription, queue: b.Queue}, nil
		}
	}
	if made.queue == "" {
		return subscription{}, nil
	}
	if err := inbox.CheckQueue(made.queue); err != nil {
		return made, err
	}
	if made.name == "" {
		made.name = made.queue
	}
	if err := inbox.CheckSubscription(made.name); err != nil {
		return made, &domain.Error{Code: domain.Invalid, Text: "the subscription needs a name", Err: err, Remedy: "give one with --name"}
	}
	for _, b := range bindings {
		if b.Subscription == made.name && b.Queue != made.queue {
			return made, takenName(made, b.Queue)
		}
	}
	made.rules = inbox.DefaultRules(made.queue)
	if s.recipe != "" {
		made.rules.Filter, made.rules.Template = recipe.Filter, recipe.TextFor(false)
	}
	return made, nil
}

// subscribe gives the role of --as its mailbox and subscriptions, or else the host's sessions
// the one that they share.
func (s *setup) subscribe(ctx context.Context, p *hostPlan) error {
	if s.remove || s.alone {
		return nil
	}
	sub, err := s.subscriptionFor(ctx, cmp.Or(s.as, p.host.Name)) // another host may have created it
	if err == nil && sub.wanted {
		err = s.create(ctx, sub)
	}
	if err != nil || s.as == "" {
		return err
	}
	return s.env.WithInbox(ctx, func(in *app.Inbox) (err error) {
		if err = in.OpenMailbox(ctx, s.as); err == nil {
			p.inherits, err = inherit(ctx, in, p)
		}
		return err
	})
}

// inherit lets the agent of a hook also read the mail to the name that sessions had with the
// plugin, which is that of the host. Otherwise it would wait for nobody (SETUP-10). Both
// share one position, because the plugin may deliver again later. Ok is false if there is
// neither the plugin nor such mail.
func inherit(ctx context.Context, in *app.Inbox, p *hostPlan) (ok bool, err error) {
	box, err := inbox.Mailbox(p.host.Name)
	if err != nil || p.role == p.host.Name || p.role == "" {
		return false, err
	}
	bindings, err := in.Status(ctx)
	if err != nil || p.before.Plugin == "" && !slices.ContainsFunc(bindings, func(b app.BindingStatus) bool { return b.Subscription == box }) {
		return false, err
	}
	rules := inbox.DefaultRules(box)
	rules.Share = inbox.One
	_, err = in.Subscribe(ctx, app.Subscribe{Name: box, Subscriber: p.role, Rules: &rules})
	return true, err
}

// takenName returns the error for a subscription of that name that reads another queue.
func takenName(wanted subscription, queue string) error {
	return cli.Usage("give another name with --name", "the subscription %s reads the queue %s, not %s", wanted.name, queue, wanted.queue)
}

// create creates a subscription, or binds the role to the subscription of that name.
func (s *setup) create(ctx context.Context, sub subscription) error {
	return s.env.WithService(ctx, service.Command, func(svc *service.Service) error {
		if s.namesSessions() { // each item goes to one session
			sub.rules.Share = inbox.One
		}
		request := app.Subscribe{Name: sub.name, Subscriber: sub.who}
		done, err := svc.Subscribe(ctx, request)
		switch {
		case err == nil && done.Rules.Queue != sub.queue:
			if done.Bound { // it had no subscriber, so that status did not show it
				err = svc.Inbox.Unsubscribe(ctx, sub.name, sub.who)
			}
			return cmp.Or(err, takenName(sub, done.Rules.Queue))
		case domain.CodeOf(err) == domain.NotFound:
			request.Rules = &sub.rules
			done, err = svc.Subscribe(ctx, request)
		}
		if err != nil || s.namesSessions() {
			return err
		}
		inboxcmd.PrintSubscribed(s.env, sub.name, sub.who, done.Subscribed)
		if done.Rules.Template == "" { // those of a recipe fill a screen
			s.env.Print("rules: %s\n", done.Rules.JSON())
		}
		s.env.Notes(done.Notes)
		return nil
	})
}
