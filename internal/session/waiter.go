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
	hook     *WakeHook
	session  *Record
	release  func(done bool)
	sleep    func(time.Duration)
	written  writtenItems

	follower           reconcile.Follower
	sharers            *rules.SessionSet // who shares its routes; empty while there is no mail
	allMail, readyMail *app.Watcher      // what is for this session, and what of that wakes it now
	facts              rules.Facts       // for ready
	nextBlocker        rules.WakeBlocker // of what ready has left out, the hold that ends first
	shown              string            // the conversation on the screen
	announced          string            // the conversation that was notified last, and the mail for it
	lastPushSearch     time.Time         // see findPushes
	lastNotifierStart  time.Time         // see replaceNotifier
	lastAdvance        time.Time         // see skim

	lastRecorded history.Event // see recordState
}

const (
	maxSleep        = 2 * time.Second  // the longest wait within a look: the host may end meanwhile
	advanceInterval = 10 * time.Second // between two calls of skim
)

// CheckInbox looks at the inbox once, and wakes the session if it should (WAKE-2, WAKE-6).
// reopened says that in is another inbox than before.
func (w *Waiter) CheckInbox(ctx context.Context, in *app.Inbox, reopened bool) (step app.Step, err error) {
	defer func() {
		if step == app.Done {
			w.release(true)
		}
		w.recordError(err)
	}()
	if !w.reload() {
		w.registry.Sweep(ctx, in)
		return app.Done, nil
	}
	if reopened {
		w.written = nil // the ids are those of another database
		w.follower = reconcile.Follower{}
		if err := w.createWatchers(in); err != nil {
			return app.Rest, err
		}
	}
	if s := w.session; reconcile.MayHaveMoved(s) {
		return app.Soon, w.registry.Resubscribe(ctx, in, s)
	}
	w.findPushes(ctx, in)
	if err := w.follower.Follow(ctx, w.registry.Reconciler, in, w.session); err != nil {
		return app.Rest, err
	}
	if reopened || w.registry.PollerPID() == 0 { // which program runs it is asked once, and by hooks
		w.registry.StartPoller(ctx, w.hook.Poll, w.session)
	}
	w.registry.recordFailedTurn(ctx, w.session)
	w.replaceNotifier(ctx)
	pending, err := w.findUnread(ctx)
	switch {
	case domain.CodeOf(err) == domain.NotFound: // there is no subscription yet
		return app.Rest, nil
	case err != nil:
		return app.Rest, err
	case pending.Partial:
		return app.Soon, w.advancePositions(ctx, in)
	case pending.key != "":
		return w.wakeUnlessBlocked(ctx, in, pending)
	}
	// All waiters skim at about the same time, since each one's write wakes the others.
	if w.announced = ""; !w.lastAdvance.Truncate(advanceInterval).Equal(time.Now().Truncate(advanceInterval)) {
		err = w.advancePositions(ctx, in)
	}
	return app.Rest, err
}

// reload reads what hooks have recorded since, and reports whether the session is still open.
func (w *Waiter) reload() bool {
	if key := w.session.Key; key != "" {
		s := w.registry.Records.ByKey(key)
		if s == nil || s.HasOwnName() && w.session.HasOwnName() && s.Name != w.session.Name {
			return false
		}
		if s.Name == w.session.Name {
			w.session = s
		}
		w.registry.Records.Renew(s)
	}
	w.sharers = new(rules.SessionSet)
	return process.Runs(w.Process) && (w.hook.Host.Sessions.Notify != nil || w.hook.Out.HasReader())
}

// unreadMail is the mail that waits for a session.
type unreadMail struct {
	app.Pending
	key            string // names it; empty if there is none
	fromFailedTurn bool   // it went into a failed turn
}

func (w *Waiter) findUnread(ctx context.Context) (u unreadMail, err error) {
	if busy, _ := w.registry.traces.Activity(w.session); !busy {
		if mail, failed := w.registry.failedMail(w.session); failed {
			return unreadMail{key: records.MailKey(w.session.Key, mail.Delivered.UnixMicro()), fromFailedTurn: true}, nil
		}
	}
	u.Pending, err = w.allMail.Look(ctx)
	if u.Items > 0 && len(w.session.BranchSubscriptions) > 0 { // only now does it matter who else is on those routes
		w.sharers = w.registry.ObserveSharers(w.session)
		u.Pending, err = w.allMail.Look(ctx)
	}
	if u.Items > 0 {
		u.key = records.MailKey(u.Subscriber, u.First)
	}
	return u, err
}

func (w *Waiter) newPull(wants func(inbox.Subscription) bool) app.Pull {
	return app.Pull{Due: true, Subscriber: w.session.Name, Also: w.session.SharedRoles(), ItemsOnly: true, Wants: wants}
}

// wants reports whether a wake-up brings the items of a subscription.
func (w *Waiter) wants(sub inbox.Subscription) bool { return w.wakesWhenReady(sub, nil) }

// wakesWhenReady reports whether the items of a subscription wake the session once it is ready.
func (w *Waiter) wakesWhenReady(sub inbox.Subscription, only []string) bool {
	ready := rules.Facts{Session: w.session, Desk: w.sharers, Now: time.Now(), Waiter: rules.Waiter{Runs: true, Only: only}}
	return readsSubscription(w.session, sub, w.hook.worktrees) && w.registry.blockerFor(ready, sub).Reason == ""
}

// wakesNow reports whether they wake it now.
func (w *Waiter) wakesNow(sub inbox.Subscription) bool {
	blocker := w.registry.blockerFor(w.facts, sub)
	if blocker.Reason != "" && (w.nextBlocker.Until.IsZero() || !blocker.Until.IsZero() && blocker.Until.Before(w.nextBlocker.Until)) {
		w.nextBlocker = blocker
	}
	return blocker.Reason == ""
}

func (w *Waiter) createWatchers(in *app.Inbox) (err error) {
	if w.allMail, err = in.WatchWaking(w.newPull(func(sub inbox.Subscription) bool { return w.wakesWhenReady(sub, w.Only) })); err != nil {
		return err
	}
	w.readyMail, err = in.WatchWaking(w.newPull(func(sub inbox.Subscription) bool { return w.wakesWhenReady(sub, w.Only) && w.wakesNow(sub) }))
	return err
}

var errMail = errors.New("there is mail")

// advancePositions moves the session's routes past the events of other branches. Otherwise these would
// count as unread, and hold back retention, for as long as the session is idle.
func (w *Waiter) advancePositions(ctx context.Context, in *app.Inbox) error {
	if w.lastAdvance = time.Now(); !slices.ContainsFunc(w.session.BranchSubscriptions, func(name string) bool { return w.sharers.Leader(w.session, name) == w.session }) {
		return nil
	}
	p := w.newPull(func(sub inbox.Subscription) bool { return slices.Contains(w.session.BranchSubscriptions, sub.Name) })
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

// wakeUnlessBlocked wakes the session unless the rules have a reason to wait. In a turn, hooks deliver
// the mail, and the waiter stays for a turn that ends without a hook (SES-15).
func (w *Waiter) wakeUnlessBlocked(ctx context.Context, in *app.Inbox, mail unreadMail) (app.Step, error) {
	waiter := w.Waiter()
	waiter.Runs, w.nextBlocker = true, rules.WakeBlocker{}
	w.facts = w.registry.observeFacts(w.hook.Host, w.session, w.sharers, waiter, w.hook.Now())
	w.facts.PausedUntil = w.registry.pausedUntil(w.session, w.facts.Now)
	w.shown = w.registry.observeScreen(ctx, w.hook.Host, &w.facts)
	if mail.fromFailedTurn {
		w.facts.Waiter.Only = nil
		if w.wakesNow(mailboxOf(w.session)) {
			return w.wake(ctx, in, mail.key, nil)
		}
	} else if ready, err := w.readyMail.Look(ctx); err != nil {
		return app.Rest, err
	} else if ready.Items > 0 {
		return w.wake(ctx, in, mail.key, []int64{ready.First})
	}
	if wait := w.nextBlocker.Until.Sub(w.facts.Now); wait > 0 && wait <= maxSleep {
		w.sleep(wait)
		return app.Soon, nil
	}
	w.recordBlocker(mail)
	if w.facts.Busy {
		return app.Soon, nil
	}
	return app.Rest, nil
}
