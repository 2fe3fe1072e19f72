package session

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/session/screen"
)

// facts observes what may keep mail from waking a session, apart from its screen and pauses.
func (r *Registry) facts(agentHost host.Host, s *Record, desk *rules.Desk, w rules.Waiter, now time.Time) rules.Facts {
	f := rules.Facts{Session: s, Desk: desk, Now: now, Waiter: w, WakingOff: s.WakingOff}
	f.Busy, f.Dialog = r.traces.Activity(s)
	f.Busy = f.Busy && (agentHost.Sessions.Activity != nil || !w.Runs) // a plugin's waiter runs only while it is idle
	if !f.Busy {
		f.Failure = r.traces.LastFailure(s)
	}
	if !f.Failure.At.IsZero() {
		f.TurnMail = r.Records.TurnMail(s)
	}
	return f
}

// observeScreen completes the facts of a session that has mail, and returns the conversation to
// notify. It may have to list all processes.
func (r *Registry) observeScreen(ctx context.Context, agentHost host.Host, f *rules.Facts) (shown string) {
	if !agentHost.Sessions.Detached || !f.Waiter.Runs || f.Busy {
		return f.Session.Conversation
	}
	shown = screen.Showing(ctx, r.Records, agentHost, f.Session)
	f.ScreenUnknown = shown == ""
	return shown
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
	if len(unread) > 0 {
		desk.Elsewhere = r.Neighbors(desk.Open)
	}
	for _, name := range slices.Sorted(maps.Keys(unread)) {
		has := func(s *Record) bool { return s.Name == name }
		if slices.ContainsFunc(sessions, has) || desk.HeldElsewhere(name) {
			continue
		}
		if held, ok := r.holdOfClosed(name, desk, overview, now); ok {
			all = append(all, held)
		}
	}
	for _, s := range sessions {
		for _, hold := range r.holdsOf(ctx, s, desk, unread, now) {
			all = append(all, Held{hold, *s})
		}
	}
	return all
}

// holdOfClosed says why the mail of a name without an open session waits. Ok is false for a role.
func (r *Registry) holdOfClosed(name string, desk *rules.Desk, overview app.Overview, now time.Time) (_ Held, ok bool) {
	var closed *Record
	if i := slices.IndexFunc(desk.Open, func(s *Record) bool { return s.Name == name }); i >= 0 {
		closed = desk.Open[i] // its host has ended since the last sweep
	} else if gone, since := r.Gone(name); gone != nil {
		removal := rules.RemovalTime(since, now.Add(-oldestMessageAge(overview, name)))
		return Held{rules.Hold{Reason: rules.FolderGone, Until: removal}, *gone}, true
	} else {
		closed = r.Records.ClosedAs(name)
	}
	if closed == nil || !closed.Named() {
		return Held{}, false
	}
	closed.Ended = true
	return Held{r.check(rules.Facts{Session: closed}, mailboxOf(closed)), *closed}, true
}

// oldestMessageAge returns how long the first unread message to an agent has waited.
func oldestMessageAge(overview app.Overview, name string) time.Duration {
	for _, sub := range overview.Subscriptions {
		if inbox.MailboxOwner(sub.Subscription) != name {
			continue
		}
		if i := slices.IndexFunc(sub.Subscribers, func(lag app.Lag) bool { return lag.Subscriber == name }); i >= 0 {
			return time.Duration(sub.Subscribers[i].Age) * time.Second
		}
	}
	return 0
}

// holdsOf returns each reason of an open session once.
func (r *Registry) holdsOf(ctx context.Context, s *Record, desk *rules.Desk, unread map[string][]inbox.Subscription, now time.Time) (holds []rules.Hold) {
	agentHost, _ := host.Find(s.Host)
	waiter := r.Records.Wakeable(s).Waiter()
	signs, _ := r.Signs(s.Name, reconcile.MarkID(s))
	waiter.Killed = signs.Killed && !waiter.Runs
	f, mail := r.facts(agentHost, s, desk, waiter, now), slices.Concat(unread[s.Name], unread[s.Role])
	if f.PausedUntil = r.pausedUntil(s, now); !f.Busy && r.hasFailedMail(s) {
		mail = append(mail, mailboxOf(s))
	}
	if len(mail) > 0 {
		r.observeScreen(ctx, agentHost, &f)
	}
	add := func(hold rules.Hold) {
		if hold.Reason != "" && !slices.ContainsFunc(holds, func(h rules.Hold) bool { return h.Reason == hold.Reason }) {
			holds = append(holds, hold)
		}
	}
	add(rules.Stoppage(f))
	for _, sub := range mail {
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
