package session

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/domain/inbox"
)

// observeFacts gathers the facts that may keep mail from waking a session. It sets neither
// ScreenUnknown, which observeScreen adds, nor PausedUntil.
func (r *Registry) observeFacts(agentHost host.Host, s *Record, set *rules.KnownSessions, w rules.Waiter, now time.Time) rules.Facts {
	f := rules.Facts{Session: s, Sessions: set, Now: now, Waiter: w, WakingOff: s.WakingOff, Worker: r.Records.Worker(s)}
	activity := r.traces.Activity(s)
	f.Busy, f.SubagentAsks = activity.InTurn, activity.Dialog.OfSubagent
	if dialog := activity.Dialog; dialog.Kind != "" {
		f.Dialog, f.DialogSince = r.traces.DescribeDialog(s, dialog), r.traces.DialogSince(s, dialog)
	}
	usesPlugin := agentHost.Sessions.Activity == nil
	if usesPlugin && w.Runs { // the plugin knows best, because no hook may run at the end of a turn
		f.Busy = w.InTurn
	}
	if !f.Busy {
		f.Failure = r.traces.LastFailure(s)
	}
	if !f.Failure.At.IsZero() {
		f.TurnMail = r.turnMail(s)
	}
	return f
}

// observeScreen returns the conversation to which a wake-up notice must go. For an idle session of
// a detached host whose waiter runs, it looks up the conversation that the terminal shows, and sets
// f.ScreenUnknown if that is unknown. Otherwise it returns the conversation in the session's
// record. It may have to list all processes, so call it only for a session that has mail.
func (r *Registry) observeScreen(ctx context.Context, agentHost host.Host, f *rules.Facts) (shown string) {
	if !agentHost.Sessions.Detached || !f.Waiter.Runs || f.Busy {
		return f.Session.Conversation
	}
	shown = screen.Showing(ctx, r.Lookup, r.Records, agentHost, f.Session)
	f.ScreenUnknown = shown == ""
	return shown
}

func mailboxOf(s *Record) inbox.Subscription {
	name, _ := inbox.Mailbox(s.Name) // a name that is too long has none
	return inbox.Subscription{Name: name}
}

// BlockedSession is a session together with one reason why mail does not wake it.
type BlockedSession struct {
	rules.WakeBlocker
	Record
	Dialog      rules.OpenDialog
	DialogSince time.Time
	Command     string // the shell command for which a dialog asks, if that is known
}

// blockedSession returns a session with a blocker.
func (r *Registry) blockedSession(s *Record, blocker rules.WakeBlocker) BlockedSession {
	blocked := BlockedSession{WakeBlocker: blocker, Record: *s}
	if blocker.Reason == rules.Dialog {
		blocked.Dialog = r.traces.Activity(s).Dialog
		blocked.DialogSince = r.traces.DialogSince(s, blocked.Dialog)
		blocked.Command = r.traces.PendingCall(s, blocked.Dialog).Command
	}
	return blocked
}

// BlockedSessions returns the sessions that unread mail does not wake, once for each reason.
// Reasons that the user should know of in any case, such as a killed waiter, are listed even for a
// session without unread mail (WAKE-9).
func (r *Registry) BlockedSessions(ctx context.Context, overview app.Overview, now time.Time) (all []BlockedSession) {
	set, unread := r.Observe(), unreadBy(overview)
	sessions := slices.DeleteFunc(slices.Clone(set.Open), func(s *Record) bool { return s.Ended || s.Headless })
	if len(unread) > 0 {
		set.Elsewhere = r.Neighbors(set.Open)
	}

	for _, name := range slices.Sorted(maps.Keys(unread)) {
		has := func(s *Record) bool { return s.Name == name }
		if slices.ContainsFunc(sessions, has) || set.OpenElsewhere(name) {
			continue
		}
		if blocked, ok := r.blockerOfClosed(name, set, overview, now); ok {
			all = append(all, blocked)
		}
	}

	for _, s := range sessions {
		for _, blocker := range r.blockersOf(ctx, s, set, unread, now) {
			all = append(all, r.blockedSession(s, blocker))
		}
	}
	return slices.Concat(all, r.blockersOfLeftMail(set), r.Damaged())
}

// blockersOfLeftMail returns a blocker for each name whose lost mail only its next conversation can get (RCPT-4.7).
func (r *Registry) blockersOfLeftMail(set *rules.KnownSessions) (all []BlockedSession) {
	open, _ := set.SplitEnded()
	isWaiting := func(one receipts.Delivery) bool { return !one.IsAboutJobs && one.Cause != receipts.InDoubt }
	for _, owner := range r.Records.ConversationsWithSavedMail("") {
		isListed := slices.ContainsFunc(all, func(blocked BlockedSession) bool { return blocked.Name == owner.Name })
		isLeft := !slices.ContainsFunc(open, isSameConversation(owner))
		if isLeft && !isListed && slices.ContainsFunc(r.Records.SavedMail(owner).Due(), isWaiting) {
			all = append(all, BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: rules.LeftBehind}, Record: Record{Name: owner.Name}})
		}
	}
	return all
}

// blockerOfClosed returns the reason why the mail of a name without an open session waits. ok is
// false unless the name is the automatic name of a closed session.
func (r *Registry) blockerOfClosed(name string, set *rules.KnownSessions, overview app.Overview, now time.Time) (_ BlockedSession, ok bool) {
	var closed *Record
	if i := slices.IndexFunc(set.Open, func(s *Record) bool { return s.Name == name }); i >= 0 {
		closed = set.Open[i] // its host has ended since the last sweep
	} else if gone, since := r.Gone(name); gone != nil {
		removal := rules.RemovalTime(since, now.Add(-oldestMessageAge(overview, name)))
		return r.blockedSession(gone, rules.WakeBlocker{Reason: rules.FolderGone, Until: removal}), true
	} else {
		closed = r.Records.ClosedAs(name)
	}
	if closed == nil || !closed.HasOwnName() {
		return BlockedSession{}, false
	}
	closed.Ended = true
	return r.blockedSession(closed, r.blockerFor(rules.Facts{Session: closed}, mailboxOf(closed))), true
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

// blockersOf returns the blockers of an open session, at most one for each reason.
func (r *Registry) blockersOf(ctx context.Context, s *Record, set *rules.KnownSessions, unread map[string][]inbox.Subscription, now time.Time) (blockers []rules.WakeBlocker) {
	agentHost, _ := host.Find(s.Host)
	f := r.observeFacts(agentHost, s, set, r.observeWaiter(agentHost, s), now)
	f.PausedUntil = r.pausedUntil(s, now)

	mail := slices.Concat(unread[s.Name], unread[s.Role])
	saved := r.savedMail(s, now)
	isHeldBack := len(saved.Quiet()) > 0 && len(mail) > 0 || len(saved.Due()) > 0 && !saved.Wakes(f.Waiter.Only)
	if saved.Wakes(f.Waiter.Only) {
		mail = append(mail, mailboxOf(s))
	}
	if len(mail) > 0 {
		r.observeScreen(ctx, agentHost, &f)
	}
	add := func(blocker rules.WakeBlocker) {
		if blocker.Reason != "" && !slices.ContainsFunc(blockers, func(h rules.WakeBlocker) bool { return h.Reason == blocker.Reason }) {
			blockers = append(blockers, blocker)
		}
	}
	add(rules.Stoppage(f))
	add(f.JobsBlocker())
	if isHeldBack && !f.Busy {
		add(rules.WakeBlocker{Reason: rules.AwaitsPrompt})
	}
	for _, sub := range mail {
		if !readsSubscription(s, sub, nil) {
			continue
		}
		blocker := r.blockerFor(f, sub)
		isUnblockedMessage := blocker.Reason == "" && inbox.MailboxOwner(sub.Name) != ""
		if ofSources := f.SourcesBlocker(); isUnblockedMessage && ofSources.Reason != "" && r.Sources.SendsTo(s) {
			blocker = ofSources // any other message would not stay unread
		}
		add(blocker)
	}
	// Some blockers are reported even without mail. To find them, ask what would block a message,
	// and what would block the news of a branch.
	anyBranch := inbox.Route("", "", "", "", inbox.Rules{})
	for _, sub := range []inbox.Subscription{mailboxOf(s), anyBranch} {
		if blocker := r.blockerFor(f, sub); blocker.Reason.IsLasting() {
			add(blocker)
		}
	}
	return blockers
}

// unreadBy returns the subscriptions with unread items of each subscriber.
func unreadBy(all app.Overview) map[string][]inbox.Subscription {
	unread := map[string][]inbox.Subscription{}
	for _, sub := range all.Subscriptions {
		for _, lag := range sub.Subscribers {
			if lag.Unread > 0 && lag.NextAt != inbox.Suspended && !sub.Paused {
				unread[lag.Subscriber] = append(unread[lag.Subscriber], inbox.Subscription{Name: sub.Subscription, Rules: sub.Rules})
			}
		}
	}
	return unread
}
