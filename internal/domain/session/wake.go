package session

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Reason says why mail does not wake a session now.
type Reason string

// The values of Reason, which is empty if mail wakes the session.
const (
	Closed        Reason = "closed"
	FolderGone    Reason = "folder gone" // it is closed, and is removed at Hold.Until
	GitFailed     Reason = "git failed"
	OtherLeads    Reason = "another session leads"
	AwaitsPoll    Reason = "poller"
	UsageLimit    Reason = "usage limit"
	NoCredit      Reason = "usage limit without a reset"
	LoginRefused  Reason = "login refused"
	APIError      Reason = "API error"
	AwaitsRepeat  Reason = "failed turn" // its mail comes again at Hold.Until
	Paused        Reason = "paused"
	WakingOff     Reason = "waking off"
	Dialog        Reason = "dialog"
	Busy          Reason = "busy"
	WaiterKilled  Reason = "waiter killed"
	NoWaiter      Reason = "no waiter"
	NotInOnly     Reason = "not in --only"
	NoticeFailed  Reason = "notice failed"
	RateLimit     Reason = "rate limit"
	Batched       Reason = "batched"
	ScreenUnknown Reason = "screen unknown"
)

// IsLasting reports whether a reason is worth telling even if the inbox has no unread mail. So are all
// that Stoppage gives.
func (r Reason) IsLasting() bool {
	return slices.Contains([]Reason{GitFailed, AwaitsRepeat, WaiterKilled, RateLimit}, r)
}

// Facts are what is known about a session that has unread mail.
type Facts struct {
	Session *Session
	Desk    *SessionSet
	Now     time.Time

	Busy          bool
	Dialog        string    // what the host asks its user
	Failure       Failure   // that has ended its last turn
	TurnMail      TurnMail  // zero unless there is a Failure
	WakingOff     bool      // init has turned waking off
	PausedUntil   time.Time // zero if it is not paused
	Waiter        Waiter
	ScreenUnknown bool // nobody knows which conversation its terminal shows
}

// Waiter describes the process that waits for the mail of a session.
type Waiter struct {
	Runs, Killed bool
	Woken        []int64       // Unix times in milliseconds
	Every        time.Duration // between wake-ups for items that are not urgent
	EagerRoutes  bool          // the news of a branch is urgent
	Only         []string      // the subscriptions whose items wake the session; nil for all
	Error        string        // of its last notice
}

// WakeBlocker is the answer of Check. The zero value says that the mail wakes the session.
type WakeBlocker struct {
	Reason Reason
	Until  time.Time // when it ends by itself; zero if that is unknown
	Detail string    // the other session, the dialog or the error
}

// WakeBlockerFor says why the items of a subscription do not wake a session now. The waiter acts on the
// answer, and status and doctor print it (WAKE-9).
func WakeBlockerFor(f Facts, sub inbox.Subscription) WakeBlocker {
	s, w, failed := f.Session, f.Waiter, f.failureBlocker()
	switch {
	case s.Ended:
		return WakeBlocker{Reason: Closed}
	case sub.IsRoute() && s.GitError != "" && !slices.Contains(s.BranchSubscriptions, sub.Name):
		return WakeBlocker{Reason: GitFailed, Detail: s.GitError}
	case sub.IsRoute() && f.Desk.Leader(s, sub.Name) != s:
		return WakeBlocker{Reason: OtherLeads, Detail: f.Desk.Leader(s, sub.Name).Name}
	case s.AwaitsPoll(sub, f.Now.Unix()):
		return WakeBlocker{Reason: AwaitsPoll, Until: time.Unix(s.AwaitPollUntil, 0)}
	case failed.Reason != "":
		return failed
	case f.Dialog != "":
		return WakeBlocker{Reason: Dialog, Detail: f.Dialog}
	case f.Busy:
		return WakeBlocker{Reason: Busy}
	case f.WakingOff:
		return WakeBlocker{Reason: WakingOff}
	case f.Now.Before(f.PausedUntil):
		return WakeBlocker{Reason: Paused, Until: f.PausedUntil}
	case w.Killed:
		return WakeBlocker{Reason: WaiterKilled}
	case !w.Runs:
		return WakeBlocker{Reason: NoWaiter}
	case w.Only != nil && !slices.ContainsFunc(w.Only, sub.Called):
		return WakeBlocker{Reason: NotInOnly, Detail: sub.Name}
	}
	return f.pacingBlocker(inbox.MailboxOwner(sub.Name) != "" || sub.IsRoute() && w.EagerRoutes)
}

// pacingBlocker is Check for an idle session with a waiter. Urgent mail does not wait for Every (WAKE-6).
func (f Facts) pacingBlocker(urgent bool) WakeBlocker {
	w, now := f.Waiter, f.Now.UnixMilli()
	next := inbox.NextWake(w.Woken, now, urgent, w.Every.Milliseconds())
	switch {
	case next > now && w.Error != "":
		return WakeBlocker{Reason: NoticeFailed, Until: time.UnixMilli(next), Detail: w.Error}
	case w.atRateLimit(f.Now):
		return WakeBlocker{Reason: RateLimit, Until: time.UnixMilli(next)}
	case next > now:
		return WakeBlocker{Reason: Batched, Until: time.UnixMilli(next)}
	case f.ScreenUnknown:
		return WakeBlocker{Reason: ScreenUnknown}
	}
	return WakeBlocker{}
}

// atRateLimit reports whether the session has had the most wake-ups of an hour.
func (w Waiter) atRateLimit(now time.Time) bool {
	return inbox.NextWake(w.Woken, now.UnixMilli(), true, 0)-now.UnixMilli() > inbox.WakePause
}

// ExistingWaiter describes the waiter that a new one finds in its place.
type ExistingWaiter struct {
	SameConversation bool
	Outdated         bool // an earlier release runs it
	TimesOut         bool // its host ends each waiter after some time, the oldest first
}

// Stays reports whether the rival goes on waiting. Otherwise the new waiter ends it (WAKE-4).
func (r ExistingWaiter) Stays() bool { return r.SameConversation && !r.Outdated && !r.TimesOut }
