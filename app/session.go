package app

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// ReserveFolder returns how the names of a folder's sessions begin. That is its own name,
// unless another folder has reserved it. See inbox.FolderStems for the arguments (SES-4).
func (in *Inbox) ReserveFolder(ctx context.Context, name, identity string) (stem string, err error) {
	err = in.store.Update(ctx, func(tx storage.Writer) error {
		for _, candidate := range slices.Backward(inbox.FolderStems(name, identity)) {
			want := inbox.Reservation(candidate, identity)
			switch have, taken, err := tx.Subscription(want.Name); {
			case err != nil:
				return err
			case !taken:
				stem = candidate
			case have.Rules.Queue == want.Rules.Queue:
				stem = candidate
				return nil
			}
		}
		if stem == "" {
			return &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("all names for the folder %q are taken", name), Remedy: "rename it"}
		}
		return tx.PutSubscription(inbox.Reservation(stem, identity))
	})
	return stem, err
}

// OpenSession gives a session its mailbox, the subscriptions that its name had before, and
// these routes in place of any others. See inbox.Route. If several sessions share the name,
// keep names the routes of the others (SES-4, SES-9).
func (in *Inbox) OpenSession(ctx context.Context, name string, routes []inbox.Subscription, keep ...string) error {
	keep = slices.Clone(keep)
	for _, route := range routes {
		keep = append(keep, route.Name)
		if err := in.checkSubscribe(Subscribe{Name: route.Name, Subscriber: name, Rules: &route.Rules}); err != nil {
			return err
		}
	}
	return in.store.Update(ctx, func(tx storage.Writer) error {
		if err := openMailbox(tx, name, inbox.StartAll); err != nil {
			return err
		}
		for _, route := range routes {
			if err := joinRoute(tx, route, name, in.now()); err != nil {
				return err
			}
		}
		return rebind(tx, name, keep, in.now(), func(nextAt int64) int64 { return max(nextAt, 0) })
	})
}

// CloseSession takes a session off its routes, and suspends its other subscriptions. Its
// messages wait for the next session of that name (SES-8).
func (in *Inbox) CloseSession(ctx context.Context, name string) error {
	var bound []inbox.BoundSubscription
	err := in.store.View(ctx, func(r storage.Reader) (err error) {
		bound, err = r.BoundBy(name)
		return err
	})
	if err != nil || len(bound) == 0 { // do not create a database that was deleted
		return err
	}
	return in.store.Update(ctx, func(tx storage.Writer) error {
		return rebind(tx, name, nil, in.now(), func(int64) int64 { return inbox.Suspended })
	})
}

// rebind takes a session off all routes but these, and changes when its other bindings are due.
func rebind(tx storage.Writer, name string, routes []string, now int64, due func(int64) int64) error {
	bound, err := tx.BoundBy(name)
	if err != nil {
		return err
	}
	for _, b := range bound {
		if b.Subscription.IsRoute() && !slices.Contains(routes, b.Subscription.Name) {
			err = leaveRoute(tx, b.Subscription, name, now)
		} else if next := due(b.Binding.NextAt); next != b.Binding.NextAt && !b.OwnMailbox() {
			b.Binding.NextAt = next
			err = tx.PutBinding(b.Binding)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// pollerNewsWait is how many seconds the watcher's news waits for a session. The watcher does not
// report it again for as long (SES-9).
const pollerNewsWait = 30 * 24 * 60 * 60

// staleThrough returns the id up to which the items of a queue have waited too long for a session.
func staleThrough(r storage.Reader, queue string, now int64) (int64, error) {
	wait := int64(inbox.RouteWait)
	if queue == inbox.WatchQueue {
		wait = pollerNewsWait
	}
	first, err := r.FirstSince(queue, now-wait)
	if err != nil || first > 0 {
		return first - 1, err
	}
	return r.Newest(queue)
}

func joinRoute(tx storage.Writer, route inbox.Subscription, name string, now int64) error {
	sub, _, err := tx.Subscription(route.Name)
	if err != nil {
		return err
	}
	bindings, err := tx.Bindings(route.Name)
	if err != nil {
		return err
	}
	sub.Name, sub.Rules, sub.Broken = route.Name, route.Rules, ""
	if len(bindings) == 0 {
		stale, err := staleThrough(tx, route.Rules.Queue, now)
		if err != nil {
			return err
		}
		sub.Scan = max(sub.Scan, stale)
	}
	if err := tx.PutSubscription(sub); err != nil {
		return err
	}
	return tx.PutBinding(inbox.NewBinding(sub, name, 0))
}

func leaveRoute(tx storage.Writer, route inbox.Subscription, name string, now int64) error {
	if err := tx.RemoveBinding(route.Name, name); err != nil {
		return err
	}
	return pruneRoute(tx, route, now)
}

// pruneRoute removes a route that has no session, unless a new one would repeat its items.
func pruneRoute(tx storage.Writer, route inbox.Subscription, now int64) error {
	if bindings, err := tx.Bindings(route.Name); err != nil || len(bindings) > 0 {
		return err
	}
	stale, err := staleThrough(tx, route.Rules.Queue, now)
	if err != nil {
		return err
	}
	if delivered, err := tx.Claimed(route.Name, stale, 0); err != nil || len(delivered) > 0 {
		return err
	}
	_, err = tx.RemoveSubscription(route.Name)
	return err
}

// ForgetSessions removes the bindings and mailboxes of closed sessions, and the routes that
// nobody needs any more. A folder's name is free again when its last session is forgotten.
// It keeps sessions with unread messages, and returns the others (SES-8).
func (in *Inbox) ForgetSessions(ctx context.Context, names []string) (forgotten []string, err error) {
	err = in.store.Update(ctx, func(tx storage.Writer) error {
		for _, name := range names {
			gone, err := forgetSession(tx, name)
			if err != nil {
				return err
			}
			if gone {
				forgotten = append(forgotten, name)
			}
		}
		return pruneUnused(tx, forgotten, in.now())
	})
	if err != nil {
		return nil, err
	}
	return forgotten, nil
}

func forgetSession(tx storage.Writer, name string) (gone bool, err error) {
	bound, err := tx.BoundBy(name)
	if err != nil || slices.ContainsFunc(bound, func(b inbox.BoundSubscription) bool { return b.OwnMailbox() && b.Newest > b.Position() }) {
		return false, err
	}
	for _, b := range bound {
		if b.OwnMailbox() {
			_, err = tx.RemoveSubscription(b.Subscription.Name)
		} else {
			err = tx.RemoveBinding(b.Subscription.Name, name)
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

func pruneUnused(tx storage.Writer, forgotten []string, now int64) error {
	subs, err := tx.Subscriptions()
	if err != nil {
		return err
	}
	free := map[string]bool{}
	for _, name := range forgotten {
		free[stemOf(name)] = true
	}
	for _, sub := range subs {
		delete(free, stemOf(inbox.MailboxOwner(sub.Name)))
	}
	for _, sub := range subs {
		if sub.IsRoute() {
			err = pruneRoute(tx, sub, now)
		} else if reserved := sub.Reserves(); reserved != "" && free[reserved] {
			_, err = tx.RemoveSubscription(sub.Name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
