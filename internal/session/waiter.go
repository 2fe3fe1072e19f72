package session

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Waiter waits for the mail of one session, and wakes the session. It belongs to one
// goroutine.
type Waiter struct {
	*Registration
	// Printed says that the mail is printed, so that the end of this process wakes the session.
	Printed bool

	registry *Registry
	hook     *Waking
	session  *Record
	sleep    func(time.Duration)

	mail, urgent *app.Watcher
	led          []string  // the routes whose news is for this session now
	announced    string    // the conversation that was notified last, and the mail for it
	skimmed      time.Time // see skim
}

const (
	nap      = 2 * time.Second  // the longest wait within a look: the host may end meanwhile
	skimTime = 10 * time.Second // between two calls of skim
)

// Look looks at the inbox once, and wakes the session if it should (WAKE-2, WAKE-6).
// reopened says that in is another inbox than before.
func (w *Waiter) Look(ctx context.Context, in *app.Inbox, reopened bool) (app.Step, error) {
	if !w.reload() {
		w.registry.Sweep(ctx, in)
		return app.Done, nil
	}
	if reopened {
		if err := w.watch(in); err != nil {
			return app.Rest, err
		}
	}
	if s := w.session; s.moved() {
		return app.Soon, w.registry.route(ctx, in, s, s.recipes)
	}
	w.registry.startPoller(ctx, &w.hook.Hook, w.session)
	pending, err := w.mail.Look(ctx)
	switch {
	case domain.CodeOf(err) == domain.NotFound: // there is no subscription yet
		return app.Rest, nil
	case err != nil:
		return app.Rest, err
	case pending.Partial:
		return app.Soon, w.skim(ctx, in)
	case pending.Items > 0:
		return w.wakeInTime(ctx, in, mailKey(pending.Subscriber, pending.First))
	}
	if w.announced = ""; time.Since(w.skimmed) > skimTime {
		err = w.skim(ctx, in)
	}
	return app.Rest, err
}

// reload reads what hooks have recorded since, and reports whether the session is still open.
func (w *Waiter) reload() bool {
	if key := w.session.key; key != "" {
		s := w.registry.byKey(key)
		if s == nil || s.named() && w.session.named() && s.Name != w.session.Name {
			return false
		}
		if s.Name == w.session.Name {
			w.session = s
		}
	}
	w.led = slices.DeleteFunc(slices.Clone(w.session.routes), func(route string) bool { return !w.registry.leads(w.session, route) })
	return Runs(w.Process) && (w.hook.Host.Sessions.Notify != nil || w.hook.Out.HasReader())
}

func (w *Waiter) pull(wants func(inbox.Subscription) bool) app.Pull {
	return app.Pull{Due: true, Subscriber: w.session.Name, Also: w.session.also(), ItemsOnly: true, Wants: wants}
}

func (w *Waiter) wants(sub inbox.Subscription) bool {
	if sub.IsRoute() {
		return slices.Contains(w.led, sub.Name) && !w.session.doubts(sub)
	}
	return w.hook.here(w.session, sub)
}

func (w *Waiter) watch(in *app.Inbox) (err error) {
	wakes := func(sub inbox.Subscription) bool {
		return (w.hook.Only == nil || slices.ContainsFunc(w.hook.Only, sub.Called)) && w.wants(sub)
	}
	if w.mail, err = in.WatchWaking(w.pull(wakes)); err != nil {
		return err
	}
	w.urgent, err = in.WatchWaking(w.pull(func(sub inbox.Subscription) bool {
		return wakes(sub) && (inbox.MailboxOwner(sub.Name) != "" || sub.IsRoute() && w.hook.EagerRoutes)
	}))
	return err
}

var errMail = errors.New("there is mail")

// skim moves the session's routes past the events of other branches. Otherwise these would
// count as unread, and hold back retention, for as long as the session is idle.
func (w *Waiter) skim(ctx context.Context, in *app.Inbox) error {
	if w.skimmed = time.Now(); len(w.led) == 0 {
		return nil
	}
	p := w.pull(func(sub inbox.Subscription) bool { return slices.Contains(w.session.routes, sub.Name) })
	p.Form = func(plan inbox.Plan) (text []byte, err error) {
		if plan.Delivered() > 0 {
			err = errMail
		}
		return nil, err
	}
	if _, err := in.Pull(ctx, p, io.Discard); !errors.Is(err, errMail) {
		return err
	}
	return nil
}

// wait returns the time until the mail may wake the session.
func (w *Waiter) wait(ctx context.Context) (time.Duration, error) {
	now := w.hook.Now().UnixMilli()
	next := inbox.NextWake(w.Woken, now, false, w.hook.Every.Milliseconds())
	if next > now {
		pending, err := w.urgent.Look(ctx)
		if err != nil {
			return 0, err
		}
		if pending.Items > 0 {
			next = inbox.NextWake(w.Woken, now, true, 0)
		}
	}
	return time.Duration(next-now) * time.Millisecond, nil
}

// wakeInTime wakes the session if it is idle and the limits allow it. In a turn, hooks deliver
// the mail, and the waiter stays for a turn that ends without a hook (SES-15).
func (w *Waiter) wakeInTime(ctx context.Context, in *app.Inbox, mail string) (app.Step, error) {
	wait, err := w.wait(ctx)
	if err != nil || wait > nap {
		return app.Rest, err
	}
	if wait > 0 {
		w.sleep(wait)
		if now, err := w.mail.Look(ctx); err != nil || now.Items == 0 || !w.reload() || w.session.moved() {
			return app.Soon, err
		}
	}
	host := w.hook.Host
	if busy, _ := w.session.activity(); busy && host.Sessions.Activity != nil {
		return app.Soon, nil
	}
	conversation := ""
	if host.Sessions.Notify != nil {
		if conversation = w.registry.onScreen(ctx, host, w.session); conversation == "" || conversation+mail == w.announced {
			return app.Rest, nil
		}
	}
	return w.wake(ctx, in, conversation, mail)
}

// wake notifies a conversation, or prints the mail if there is none to notify.
func (w *Waiter) wake(ctx context.Context, in *app.Inbox, conversation, mail string) (app.Step, error) {
	release, ok := w.registry.claim(ctx, w.session, mail)
	if !ok {
		return app.Rest, nil
	}
	if conversation != "" {
		if now, err := w.mail.Look(ctx); err != nil || mailKey(now.Subscriber, now.First) != mail { // a hook was faster than the claim
			release()
			return app.Soon, err
		}
		err := w.Remember(w.hook.Now()) // a notice that fails counts too, so that it is not tried again at once
		if w.notify(ctx, conversation) == nil {
			w.announced = conversation + mail
		} else {
			release()
		}
		return app.Rest, err
	}
	defer release()
	if woke, err := w.print(ctx, in); err != nil || !woke {
		return app.Rest, err
	}
	_ = w.Remember(w.hook.Now()) // the mail was delivered and must reach the host, even if this fails
	w.Printed = true
	return app.Done, nil
}
