package agentcmd

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/internal/service"
)

// subscription is the subscription that init gives the agent.
type subscription struct {
	name, queue string
	rules       inbox.Rules // if it is created
	wanted      bool        // it does not exist yet
	quiet       bool        // the role is that of a host: it needs no mailbox, and nothing is printed
}

// subscriptionFor finds out which subscription init must create, if any. It changes
// nothing (SETUP-8).
func subscriptionFor(ctx context.Context, env *cli.Env, flags initFlags) (subscription, error) {
	if flags.alone {
		return subscription{}, nil
	}
	if _, err := inbox.Mailbox(flags.as); err != nil {
		return subscription{}, err
	}
	var bindings []app.BindingStatus
	err := env.WithInbox(ctx, func(in *app.Inbox) (err error) {
		bindings, err = in.Status(ctx)
		return err
	})
	if err != nil {
		return subscription{}, err
	}
	made := subscription{name: flags.name, queue: flags.queue, wanted: true}
	var recipe recipes.Recipe
	if flags.recipe != "" {
		if recipe, err = inboxcmd.FindRecipe(flags.recipe); err != nil {
			return made, err
		}
		made.name, made.queue = cmp.Or(made.name, recipe.Name), recipe.Queue
	}
	for _, b := range bindings {
		if b.Subscriber == flags.as && inbox.MailboxOwner(b.Queue) == "" && (made.queue == "" || b.Queue == made.queue) &&
			(flags.recipe == "" || b.Subscription == made.name) {
			return subscription{name: b.Subscription, queue: b.Queue}, nil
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
	if flags.recipe != "" {
		made.rules.Filter, made.rules.Template = recipe.Filter, recipe.TextFor(false)
	}
	return made, nil
}

// inherit lets the agent of a hook also read the mail to the name that sessions had with the
// plugin, which is that of the host. Otherwise it would wait for nobody (SETUP-10). Both
// share one position, because the plugin may deliver again later. Ok is false if there is
// neither the plugin nor such mail.
func inherit(ctx context.Context, env *cli.Env, host agent.Host, who string, plugin bool) (ok bool, err error) {
	box, err := inbox.Mailbox(host.Name)
	if err != nil || who == host.Name || who == "" {
		return false, err
	}
	rules := inbox.DefaultRules(box)
	rules.Share = inbox.One
	err = env.WithInbox(ctx, func(in *app.Inbox) error {
		bindings, err := in.Status(ctx)
		ok = plugin || slices.ContainsFunc(bindings, func(b app.BindingStatus) bool { return b.Subscription == box })
		if err != nil || !ok {
			return err
		}
		_, err = in.Subscribe(ctx, app.Subscribe{Name: box, Subscriber: who, Rules: &rules})
		return err
	})
	return ok, err
}

// takenName returns the error for a subscription of that name that reads another queue.
func takenName(wanted subscription, queue string) error {
	return cli.Usage("give another name with --name", "the subscription %s reads the queue %s, not %s", wanted.name, queue, wanted.queue)
}

// subscribeFor creates the agent's mailbox and the subscription, or binds the agent to the
// subscription of that name.
func subscribeFor(ctx context.Context, env *cli.Env, who string, wanted *subscription) error {
	return env.WithService(ctx, service.Command, func(s *service.Service) error {
		in := s.Inbox
		if !wanted.wanted {
			return in.OpenMailbox(ctx, who)
		}
		request := app.Subscribe{Name: wanted.name, Subscriber: who}
		done, err := s.Subscribe(ctx, request)
		switch {
		case err == nil && done.Rules.Queue != wanted.queue:
			if done.Bound { // it had no subscriber, so that status did not show it
				err = in.Unsubscribe(ctx, wanted.name, who)
			}
			if err != nil {
				return err
			}
			return takenName(*wanted, done.Rules.Queue)
		case domain.CodeOf(err) == domain.NotFound:
			request.Rules = &wanted.rules
			done, err = s.Subscribe(ctx, request)
		}
		if err != nil || wanted.quiet {
			return err
		}
		inboxcmd.PrintSubscribed(env, wanted.name, who, done.Subscribed)
		if done.Rules.Template == "" { // those of a recipe fill a screen
			env.Print("rules: %s\n", done.Rules.JSON())
		}
		env.Notes(done.Notes)
		return in.OpenMailbox(ctx, who)
	})
}
