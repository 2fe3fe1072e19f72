package session

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Next says what happens after a look of a Waiter.
type Next uint8

// The values of Next.
const (
	Rest Next = iota // look again when the database changes, or after some seconds
	Soon             // look again in a moment: there was no time for everything
	Woke             // the session was woken
	Left             // the host has ended
)

// Waiter waits for the mail of one session, and wakes the session. It belongs to one
// goroutine.
type Waiter struct {
	*Registration
	Only  []string      // the subscriptions whose items wake the session; nil for all
	Every time.Duration // between wake-ups for items that are no messages (WAKE-6)

	Now   func() time.Time
	Sleep func(time.Duration)
	// HostRuns reports whether the host still runs.
	HostRuns func() bool
	// Idle reports whether the session can be woken. Nil means always.
	Idle func() bool
	// Wake wakes the session. It reports false if it did not, such as when another
	// session of the same agent has taken the mail.
	Wake func(context.Context, *app.Inbox) (bool, error)

	mail, messages *app.Watcher
	announced      int64 // the first item of the mail that the session was woken for
}

// nap is the longest time that a look waits until it may wake the session. The host may
// end meanwhile.
const nap = 2 * time.Second

// Look looks at the inbox once, and wakes the session if it should (WAKE-2, WAKE-6).
// reopened says that in is another inbox than before.
func (w *Waiter) Look(ctx context.Context, in *app.Inbox, reopened bool) (Next, error) {
	if !w.HostRuns() {
		return Left, nil
	}
	if reopened {
		if err := w.watch(in); err != nil {
			return Rest, err
		}
	}
	pending, err := w.mail.Look(ctx)
	switch {
	case domain.CodeOf(err) == domain.NotFound: // there is no subscription yet
		return Rest, nil
	case err != nil:
		return Rest, err
	case pending.Partial:
		return Soon, nil
	case pending.Items == 0 || pending.First == w.announced || w.Idle != nil && !w.Idle():
		return Rest, nil
	}
	wait, err := w.wait(ctx)
	if err != nil || wait > nap {
		return Rest, err
	}
	if w.Sleep(wait); !w.HostRuns() {
		return Left, nil
	}
	return w.wake(ctx, in, pending.First)
}

func (w *Waiter) watch(in *app.Inbox) (err error) {
	mail := app.Pull{Due: true, Only: w.Only, Subscriber: w.Subscriber, ItemsOnly: true}
	if w.mail, err = in.Watch(mail); err != nil {
		return err
	}
	mailbox, unnamed := inbox.Mailbox(w.Subscriber) // a long name has none
	if w.messages = nil; unnamed != nil || w.Only != nil && !slices.Contains(w.Only, mailbox) {
		return nil
	}
	shared, _ := inbox.Mailbox(w.Host) // that of sessions without a name, which init may have given to this agent
	mail.Only = []string{mailbox, shared}
	w.messages, err = in.Watch(mail)
	return err
}

// wait returns the time until the mail may wake the session.
func (w *Waiter) wait(ctx context.Context) (time.Duration, error) {
	now := w.Now().UnixMilli()
	next := inbox.NextWake(w.Woken, now, false, w.Every.Milliseconds())
	if next > now && w.messages != nil {
		pending, err := w.messages.Look(ctx)
		if err != nil {
			return 0, err
		}
		if pending.Items > 0 {
			next = inbox.NextWake(w.Woken, now, true, 0)
		}
	}
	return time.Duration(next-now) * time.Millisecond, nil
}

func (w *Waiter) wake(ctx context.Context, in *app.Inbox, first int64) (Next, error) {
	if woke, err := w.Wake(ctx, in); err != nil || !woke {
		return Rest, err
	}
	w.announced = first
	_ = w.Remember(w.Now()) // the mail was delivered and must reach the host, even if this fails
	return Woke, nil
}
