package session

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/session/screen"
)

// facts observes what may keep mail from waking a session. shown is the conversation to notify.
func (r *Registry) facts(ctx context.Context, host agent.Host, s *Record, desk *rules.Desk, w rules.Waiter, now time.Time) (f rules.Facts, shown string) {
	f = rules.Facts{Session: s, Desk: desk, Now: now, Waiter: w}
	f.Busy, f.Dialog = screen.Activity(s)
	f.Busy = f.Busy && (host.Sessions.Activity != nil || !w.Runs) // a plugin's waiter runs only while it is idle
	if !f.Busy {
		f.Reset = host.LimitedUntil(s.Transcript)
	}
	if shown = s.Conversation; host.Sessions.Detached && w.Runs && !f.Busy {
		shown = screen.Showing(ctx, r.Records, host, s)
		f.ScreenUnknown = shown == ""
	}
	return f, shown
}

func mailboxOf(s *Record) inbox.Subscription {
	name, _ := inbox.Mailbox(s.Name) // a name that is too long has none
	return inbox.Subscription{Name: name}
}

// Held is a reason why mail does not wake a session.
type Held struct {
	rules.Hold
	Record
}

// Holds says for each session why its unread mail waits. A reason that would hold any mail for
// long is listed even if there is none (WAKE-9).
func (r *Registry) Holds(ctx context.Context, overview app.Overview, now time.Time) (all []Held) {
	desk, unread := r.Observe(), unreadBy(overview)
	sessions := slices.DeleteFunc(slices.Clone(desk.Open), func(s *Record) bool { return s.Ended || s.Headless })
	for _, name := range slices.Sorted(maps.Keys(unread)) {
		has := func(s *Record) bool { return s.Name == name }
		closed := r.Records.ClosedAs(name)
		if i := slices.IndexFunc(desk.Open, has); i >= 0 { // its host has ended since the last sweep
			closed = desk.Open[i]
		}
		if closed != nil && closed.Named() && !slices.ContainsFunc(sessions, has) {
			closed.Ended = true
			all = append(all, Held{r.check(rules.Facts{Session: closed}, mailboxOf(closed)), *closed})
		}
	}
	for _, s := range sessions {
		for _, hold := range r.holdsOf(ctx, s, desk, unread, now) {
			all = append(all, Held{hold, *s})
		}
	}
	return all
}

// holdsOf returns each reason of an open session once.
func (r *Registry) holdsOf(ctx context.Context, s *Record, desk *rules.Desk, unread map[string][]inbox.Subscription, now time.Time) (holds []rules.Hold) {
	host, _ := agent.Find(s.Host)
	waiter := r.Records.Wakeable(s).Waiter()
	signs, _ := r.Signs(s.Name, reconcile.MarkID(s))
	waiter.Killed = signs.Killed && !waiter.Runs
	f, _ := r.facts(ctx, host, s, desk, waiter, now)
	add := func(hold rules.Hold) {
		if hold.Reason != "" && !slices.ContainsFunc(holds, func(h rules.Hold) bool { return h.Reason == hold.Reason }) {
			holds = append(holds, hold)
		}
	}
	for _, sub := range slices.Concat(unread[s.Name], unread[s.Role]) {
		if reads(s, sub, nil) {
			add(r.check(f, sub))
		}
	}
	for _, sub := range []inbox.Subscription{mailboxOf(s), inbox.Route("", "", "", "", inbox.Rules{})} {
		if hold := r.check(f, sub); hold.Reason.Lasts() {
			add(hold)
		}
	}
	return holds
}

// unreadBy returns the subscriptions with unread items of each subscriber.
func unreadBy(all app.Overview) map[string][]inbox.Subscription {
	unread := map[string][]inbox.Subscription{}
	for _, sub := range all.Subscriptions {
		for _, lag := range sub.Subscribers {
			if lag.Unread > 0 && lag.NextAt != inbox.Suspended {
				unread[lag.Subscriber] = append(unread[lag.Subscriber], inbox.Subscription{Name: sub.Subscription, Rules: sub.Rules})
			}
		}
	}
	return unread
}
