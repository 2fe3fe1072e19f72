package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// Delivery is a hook that pulls.
type Delivery struct {
	Hook
	Event  agent.Event
	Pull   app.Pull // without the subscriber; MaxBytes is for the whole text
	Plugin bool     // the host's plugin runs the hook, so init has not shown how to try it
	Out    io.Writer
	Note   func(format string, args ...any)
}

// Deliver prints the mail of a hook's session in the form of its event (HOOK-1).
func (r *Registry) Deliver(ctx context.Context, in *app.Inbox, d *Delivery) (pulled app.Pulled, err error) {
	d.Inbox = func(_ context.Context, do func(*app.Inbox) error) error { return do(in) }
	d.Input.Event = d.Event.Name
	s, err := r.Identify(ctx, &d.Hook)
	if err != nil || s.Name == "" || r.offScreen(ctx, d, s) {
		return pulled, err
	}
	r.prepare(ctx, in, d, s)
	greeting, goesOn := d.greeting(s), s.replay || !d.Event.Continues
	pulled, err = r.print(ctx, in, d, s, greeting)
	s.greeted = s.greeted || greeting != "" && err == nil
	if !d.starts() {
		s.worked, s.working = time.Now().UnixMicro(), goesOn || pulled.Delivered > 0
	}
	if d.Input.Typed {
		s.shown = s.worked
	}
	r.touch(s)
	return pulled, err
}

func (d *Delivery) starts() bool { return d.Event.Name != "" && d.Event.Name == d.Host.Sessions.Start }

// print writes the one output that a hook has.
func (r *Registry) print(ctx context.Context, in *app.Inbox, d *Delivery, s *Record, greeting string) (none app.Pulled, err error) {
	notice := ""
	if d.starts() && d.Plugin {
		notice, err = welcome(ctx, in, d.Pull.Program, s)
	}
	switch {
	case err != nil:
		return none, err
	case notice != "":
		return none, d.write(d.Event.Notice(notice, greeting))
	case d.Event.Opens && d.Host.ModeOf(d.Getenv) == agent.Terminal:
		d.Note("nothing was pulled: mail wakes an interactive session that has just begun, or comes with the first prompt")
		return none, d.write(d.Event.Wrap(greeting))
	case s.replay:
		return none, r.repeat(ctx, s, d.Pull.MaxBytes, func(text string) error { return d.write(d.Event.Wrap(greeting + text)) })
	}
	return r.pull(ctx, in, d, s, greeting)
}

func (d *Delivery) write(text []byte) (err error) {
	if len(text) > 0 {
		_, err = d.Out.Write(text)
	}
	return err
}

// prepare brings up to date what depends on the session: its shell, and its routes. Messages
// are delivered even if that fails.
func (r *Registry) prepare(ctx context.Context, in *app.Inbox, d *Delivery, s *Record) {
	if d.Input.Typed && d.keeps(s) && !s.replay {
		_ = os.Remove(r.path(replayFolder, s.key)) // the user has seen it, if there was any
	}
	var err error
	if !s.named() {
		err = d.Host.TellShell(s.Name, d.Getenv)
	}
	if routed := d.routed(s); s.moved() || !slices.Equal(s.recipes, routed) {
		err = errors.Join(err, r.route(ctx, in, s, routed))
	}
	r.startPoller(ctx, &d.Hook, s)
	if err != nil {
		d.Note("%v", err)
	}
}

// offScreen reports whether the user has left the conversation, such as while a notice was on
// its way. Only a turn that nobody has typed for can begin there (SES-7).
func (r *Registry) offScreen(ctx context.Context, d *Delivery, s *Record) bool {
	return d.keeps(s) && !s.working && !d.begins() && cmp.Or(r.onScreen(ctx, d.Host, s), s.conversation) != s.conversation
}

// keeps reports whether the session's mail may have to be repeated.
func (d *Delivery) keeps(s *Record) bool {
	return d.Host.Sessions.Loaded != nil && s.key != "" && !s.headless
}

// greeting returns what the agent learns when a conversation begins, or with a prompt if it
// has missed that. Otherwise it returns "" (SES-5).
func (d *Delivery) greeting(s *Record) string {
	prompt := d.Input.Typed || d.Host.Sessions.Start == "" && !d.Event.Continues
	if s.key == "" || s.headless || !d.starts() && (s.greeted || !prompt) {
		return ""
	}
	if !d.Auto && d.Host.ModeOf(d.Getenv) != agent.Terminal && !hostProcess(d.Host, s.process).is(d.Host) {
		return "" // a program of the user's runs this hook, and expects only mail
	}
	return d.Host.Greeting(s.Name, d.Pull.Program)
}

var errQuiet = errors.New("this mail can wait for the next delivery")

// pull prints the greeting and the mail.
func (r *Registry) pull(ctx context.Context, in *app.Inbox, d *Delivery, s *Record, greeting string) (app.Pulled, error) {
	p, text, bound := d.Pull, "", map[string]bool{}
	p.Subscriber, p.Also, p.ItemsOnly = s.Name, s.also(), d.Event.Continues
	p.MaxBytes = max(inbox.MinMaxBytes, p.MaxBytes-agent.LeadBytes(s.Name)-len(greeting))
	p.Wants = func(sub inbox.Subscription) bool {
		bound[sub.Name] = true
		return d.here(s, sub)
	}
	wakes := !d.Event.Continues // continuing a turn costs a request, as waking does
	if !wakes {
		p.Whole = func(item inbox.Item) { wakes = wakes || item.Wakes() }
	}
	p.Form = func(plan inbox.Plan) ([]byte, error) {
		if !wakes && plan.Delivered() > 0 && !slices.ContainsFunc(plan.Batches, func(b inbox.Batch) bool { return b.Status.More }) {
			return nil, errQuiet
		}
		if err := r.respectClaims(s, plan); err != nil {
			return nil, err
		}
		if text = mailText(s.Name, plan); text == "" {
			return nil, nil
		}
		return d.Event.Wrap(greeting + text), nil
	}
	pulled, err := in.Pull(ctx, p, d.Out)
	if p.Due && domain.CodeOf(err) == domain.NotFound || errors.Is(err, errClaimed) || errors.Is(err, errQuiet) {
		err = nil // there is no mail for this session
	}
	switch {
	case err != nil:
		return pulled, err
	case text == "":
		if p.Due && (s.named() && len(bound) == 0 || slices.ContainsFunc(s.routes, func(route string) bool { return !bound[route] })) {
			err = r.route(ctx, in, s, s.recipes) // the database was deleted or restored
		}
		return pulled, cmp.Or(err, d.write(d.Event.Wrap(greeting)))
	case pulled.Delivered > 0 && d.keeps(s) && !d.Input.Typed:
		_ = r.keep(ctx, s, text) // the mail is delivered, and the host would drop it after an error
	}
	return pulled, nil
}

// mailText returns the output of a plan. Its first line says what the text is (HOOK-6).
func mailText(subscriber string, plan inbox.Plan) string {
	text := plan.Output()
	if len(text) == 0 {
		return ""
	}
	var queues []string
	for _, b := range plan.Batches {
		if queue := domain.Escape(b.Subscription.Rules.Queue); b.Printed && !slices.Contains(queues, queue) {
			queues = append(queues, queue)
		}
	}
	if slices.ContainsFunc(queues, func(queue string) bool { return inbox.MailboxOwner(queue) == "" }) {
		return agent.Lead(subscriber, queues) + string(text)
	}
	return agent.MessageLead(subscriber) + string(text)
}

// welcome returns a line that tells the user how to send mail to a new session, or "" if its
// agent has had some (SETUP-10).
func welcome(ctx context.Context, in *app.Inbox, program string, s *Record) (string, error) {
	if had, err := in.HadMail(ctx, s.Name, cmp.Or(s.role, s.Name)); had || err != nil {
		return "", err
	}
	return "This session gets the mail of " + s.Name + ". To see it work, run in another terminal: " + program + " send " + s.Name + " hello", nil
}
