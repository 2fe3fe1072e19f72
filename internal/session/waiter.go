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
	"github.com/tundish-go/tundish/internal/domain/history"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/process"
	"github.com/tundish-go/tundish/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/session/records"
)

// Waiter waits for the mail of one session, and wakes the session. It belongs to one
// goroutine.
type Waiter struct {
	*records.Registration
	// Printed says that the mail is printed, so that the end of this process wakes the session.
	Printed bool

	registry *Registry
	hook     *Waking
	session  *Record
	release  func(done bool)
	sleep    func(time.Duration)
	written  writtenItems

	follower    reconcile.Follower
	desk        *rules.Desk  // who shares its routes; empty while there is no mail
	mail, ready *app.Watcher // what is for this session, and what of that wakes it now
	facts       rules.Facts  // for ready
	next        rules.Hold   // of what ready has left out, the hold that ends first
	shown       string       // the conversation on the screen
	announced   string       // the conversation that was notified last, and the mail for it
	searched    time.Time    // see findPushes
	restarted   time.Time    // see replaceNotifier
	skimmed     time.Time    // see skim

	recorded history.Event // see recordState
}

const (
	nap      = 2 * time.Second  // the longest wait within a look: the host may end meanwhile
	skimTime = 10 * time.Second // between two calls of skim
)

// Look looks at the inbox once, and wakes the session if it should (WAKE-2, WAKE-6).
// reopened says that in is another inbox than before.
func (w *Waiter) Look(ctx context.Context, in *app.Inbox, reopened bool) (step app.Step, err error) {
	defer func() {
		if step == app.Done {
			w.release(true)
		}
		w.recordFailure(err)
	}()
	if !w.reload() {
		w.registry.Sweep(ctx, in)
		return app.Done, nil
	}
	if reopened {
		w.written = nil // the ids are those of another database
		w.follower = reconcile.Follower{}
		if err := w.watch(in); err != nil {
			return app.Rest, err
		}
	}
	if s := w.session; reconcile.Moved(s) {
		return app.Soon, w.registry.Reroute(ctx, in, s)
	}
	w.findPushes(ctx, in)
	if err := w.follower.Follow(ctx, w.registry.Reconciler, in, w.session); err != nil {
		return app.Rest, err
	}
	if reopened || w.registry.Poller() == 0 { // which program runs it is asked once, and by hooks
		w.registry.StartPoller(ctx, w.hook.Poll, w.session)
	}
	w.registry.recordFailure(ctx, w.session)
	w.replaceNotifier(ctx)
	pending, err := w.pending(ctx)
	switch {
	case domain.CodeOf(err) == domain.NotFound: // there is no subscription yet
		return app.Rest, nil
	case err != nil:
		return app.Rest, err
	case pending.Partial:
		return app.Soon, w.skim(ctx, in)
	case pending.key != "":
		return w.wakeInTime(ctx, in, pending)
	}
	// All waiters skim at about the same time, since each one's write wakes the others.
	if w.announced = ""; !w.skimmed.Truncate(skimTime).Equal(time.Now().Truncate(skimTime)) {
		err = w.skim(ctx, in)
	}
	return app.Rest, err
}

// reload reads what hooks have recorded since, and reports whether the session is still open.
func (w *Waiter) reload() bool {
	if key := w.session.Key; key != "" {
		s := w.registry.Records.ByKey(key)
		if s == nil || s.Named() && w.session.Named() && s.Name != w.session.Name {
			return false
		}
		if s.Name == w.session.Name {
			w.session = s
		}
		w.registry.Records.Renew(s)
	}
	w.desk = new(rules.Desk)
	return process.Runs(w.Process) && (w.hook.Host.Sessions.Notify != nil || w.hook.Out.HasReader())
}

// unread is the mail that waits for a session.
type unread struct {
	app.Pending
	key   string // names it; empty if there is none
	again bool   // it went into a failed turn
}

func (w *Waiter) pending(ctx context.Context) (u unread, err error) {
	if busy, _ := w.registry.traces.Activity(w.session); !busy {
		if mail, failed := w.registry.failedMail(w.session); failed {
			return unread{key: records.MailKey(w.session.Key, mail.Delivered.UnixMicro()), again: true}, nil
		}
	}
	u.Pending, err = w.mail.Look(ctx)
	if u.Items > 0 && len(w.session.Routes) > 0 { // only now does it matter who else is on those routes
		w.desk = w.registry.ObserveSharers(w.session)
		u.Pending, err = w.mail.Look(ctx)
	}
	if u.Items > 0 {
		u.key = records.MailKey(u.Subscriber, u.First)
	}
	return u, err
}

func (w *Waiter) pull(wants func(inbox.Subscription) bool) app.Pull {
	return app.Pull{Due: true, Subscriber: w.session.Name, Also: w.session.Also(), ItemsOnly: true, Wants: wants}
}

// wants reports whether a wake-up brings the items of a subscription.
func (w *Waiter) wants(sub inbox.Subscription) bool { return w.takes(sub, nil) }

// takes reports whether the items of a subscription wake the session once it is ready.
func (w *Waiter) takes(sub inbox.Subscription, only []string) bool {
	ready := rules.Facts{Session: w.session, Desk: w.desk, Now: time.Now(), Waiter: rules.Waiter{Runs: true, Only: only}}
	return reads(w.session, sub, w.hook.worktrees) && w.registry.check(ready, sub).Reason == ""
}

// wakes reports whether they wake it now.
func (w *Waiter) wakes(sub inbox.Subscription) bool {
	hold := w.registry.check(w.facts, sub)
	if hold.Reason != "" && (w.next.Until.IsZero() || !hold.Until.IsZero() && hold.Until.Before(w.next.Until)) {
		w.next = hold
	}
	return hold.Reason == ""
}

func (w *Waiter) watch(in *app.Inbox) (err error) {
	if w.mail, err = in.WatchWaking(w.pull(func(sub inbox.Subscription) bool { return w.takes(sub, w.Only) })); err != nil {
		return err
	}
	w.ready, err = in.WatchWaking(w.pull(func(sub inbox.Subscription) bool { return w.takes(sub, w.Only) && w.wakes(sub) }))
	return err
}

var errMail = errors.New("there is mail")

// skim moves the session's routes past the events of other branches. Otherwise these would
// count as unread, and hold back retention, for as long as the session is idle.
func (w *Waiter) skim(ctx context.Context, in *app.Inbox) error {
	if w.skimmed = time.Now(); !slices.ContainsFunc(w.session.Routes, func(route string) bool { return w.desk.Leader(w.session, route) == w.session }) {
		return nil
	}
	p := w.pull(func(sub inbox.Subscription) bool { return slices.Contains(w.session.Routes, sub.Name) })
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

// wakeInTime wakes the session unless the rules have a reason to wait. In a turn, hooks deliver
// the mail, and the waiter stays for a turn that ends without a hook (SES-15).
func (w *Waiter) wakeInTime(ctx context.Context, in *app.Inbox, mail unread) (app.Step, error) {
	waiter := w.Waiter()
	waiter.Runs, w.next = true, rules.Hold{}
	w.facts = w.registry.facts(w.hook.Host, w.session, w.desk, waiter, w.hook.Now())
	w.facts.PausedUntil = w.registry.pausedUntil(w.session, w.facts.Now)
	w.shown = w.registry.observeScreen(ctx, w.hook.Host, &w.facts)
	if mail.again {
		w.facts.Waiter.Only = nil
		if w.wakes(mailboxOf(w.session)) {
			return w.wake(ctx, in, mail.key, nil)
		}
	} else if ready, err := w.ready.Look(ctx); err != nil {
		return app.Rest, err
	} else if ready.Items > 0 {
		return w.wake(ctx, in, mail.key, []int64{ready.First})
	}
	if wait := w.next.Until.Sub(w.facts.Now); wait > 0 && wait <= nap {
		w.sleep(wait)
		return app.Soon, nil
	}
	w.recordHold(mail)
	if w.facts.Busy {
		return app.Soon, nil
	}
	return app.Rest, nil
}
