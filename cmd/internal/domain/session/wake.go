package session

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// Reason says why mail does not wake a session now.
type Reason string

// The values of Reason, which is empty if mail wakes the session.
const (
	Closed        Reason = "closed"
	FolderGone    Reason = "folder gone" // the session is closed, and is removed at WakeBlocker.Until
	GitFailed     Reason = "git failed"
	OtherLeads    Reason = "another session leads" // the news wakes another session; see KnownSessions.Leader
	AwaitsPoll    Reason = "poller"                // the news may be stale, and is held back until the next poll
	UsageLimit    Reason = "usage limit"
	NoCredit      Reason = "usage limit without a reset"
	LoginRefused  Reason = "login refused"
	APIError      Reason = "API error"
	AwaitsRepeat  Reason = "failed turn"      // the session is woken to go on at WakeBlocker.Until
	AwaitsPrompt  Reason = "mail lost"        // its host has lost mail that must not begin a turn
	LeftBehind    Reason = "mail left behind" // a conversation has ended without mail that only the next one can get
	Paused        Reason = "paused"
	WakingOff     Reason = "waking off"
	Dialog        Reason = "dialog"
	JobsFailed    Reason = "jobs failed" // it has nacked or lost too many jobs in a row
	HoldsJobs     Reason = "holds jobs"  // as many of the subscription as it may
	Busy          Reason = "busy"
	WaiterKilled  Reason = "waiter killed"
	WaiterMissing Reason = "waiter missing" // the session should have a waiter
	WaiterStuck   Reason = "waiter stuck"
	NoWaiter      Reason = "no waiter"
	RecordDamaged Reason = "record damaged"
	NoticeSent    Reason = "notice sent" // it is repeated at WakeBlocker.Until
	NoticeIgnored Reason = "notice ignored"
	NotInOnly     Reason = "not in --only" // the waiter's flag --only leaves out the subscription
	NoticeFailed  Reason = "notice failed"
	RateLimit     Reason = "rate limit"
	SourcesLimit  Reason = "limit for sources" // only the mail of sources waits
	Batched       Reason = "batched"           // too little time has passed since the last wake-up
	ScreenUnknown Reason = "screen unknown"
)

// IsLasting reports whether the user should be told about a blocker with this reason even while the
// session has no unread mail. The user is also told about every blocker that [Stoppage] returns,
// whatever IsLasting says.
func (r Reason) IsLasting() bool {
	return slices.Contains([]Reason{GitFailed, AwaitsRepeat, WaiterKilled, WaiterMissing, WaiterStuck, RateLimit}, r)
}

// Facts holds what has been observed about a session, as the input of [WakeBlockerFor].
type Facts struct {
	Session  *Session
	Sessions *KnownSessions
	Now      time.Time

	Busy          bool   // the session is in a turn
	Dialog        string // the kind of dialog that the host shows; empty for none
	DialogSince   time.Time
	SubagentAsks  bool      // the dialog is that of a subagent
	Failure       Failure   // the error that ended the last turn
	TurnMail      TurnMail  // zero unless there is a Failure
	WakingOff     bool      // init has turned waking off
	PausedUntil   time.Time // zero if it is not paused
	Waiter        Waiter
	Worker        sessionjobs.Worker
	ScreenUnknown bool // it is unknown which conversation the terminal shows
}

// WakeBlocker is the reason why mail does not wake a session now. The zero value means that nothing
// blocks the wake-up.
type WakeBlocker struct {
	Reason Reason
	Until  time.Time // when the blocker ends by itself; zero if that is unknown
	Detail string    // the other session, the dialog or the error
	Quiet  bool      // the user is not notified of it yet, because it may end without them
}

// dialogGrace is how long a dialog must stay before the user is notified. A hook may answer it, or a
// person who sits at the terminal (SEE-3.6).
const dialogGrace = 5 * time.Second

// DialogStays reports whether a dialog has been open for long enough to notify the user.
func DialogStays(since, now time.Time) bool { return now.Sub(since).Abs() >= dialogGrace }

func (f Facts) dialogBlocker() WakeBlocker {
	return WakeBlocker{Reason: Dialog, Detail: f.Dialog, Quiet: !DialogStays(f.DialogSince, f.Now)}
}

// WakeBlockerFor returns the reason why the items of a subscription do not wake a session now. The
// waiter acts on the result, and status and doctor print it (WAKE-9).
func WakeBlockerFor(f Facts, sub inbox.Subscription) WakeBlocker {
	s, w, failed, broken := f.Session, f.Waiter, f.failureBlocker(), f.waiterBlocker()
	switch {
	case s.Ended:
		return WakeBlocker{Reason: Closed}
	case sub.IsRoute() && s.GitError != "" && !slices.Contains(s.BranchSubscriptions, sub.Name):
		return WakeBlocker{Reason: GitFailed, Detail: s.GitError}
	case sub.IsRoute() && f.Sessions.Leader(s, sub.Name) != s:
		return WakeBlocker{Reason: OtherLeads, Detail: f.Sessions.Leader(s, sub.Name).Name}
	case s.AwaitsPoll(sub, f.Now.Unix()):
		return WakeBlocker{Reason: AwaitsPoll, Until: time.Unix(s.AwaitPollUntil, 0)}
	case failed.Reason != "":
		return failed
	case f.Dialog != "" && !f.SubagentAsks:
		return f.dialogBlocker()
	case jobs.AreLeased(sub) && f.Worker.BarredAt != 0:
		return f.JobsBlocker()
	case jobs.AreLeased(sub) && f.Worker.IsFull(sub):
		return WakeBlocker{Reason: HoldsJobs, Detail: sub.Name}
	case f.Busy:
		return WakeBlocker{Reason: Busy}
	case f.WakingOff:
		return WakeBlocker{Reason: WakingOff}
	case f.Now.Before(f.PausedUntil):
		return WakeBlocker{Reason: Paused, Until: f.PausedUntil}
	case broken.Reason != "":
		return broken
	case w.Only != nil && !slices.ContainsFunc(w.Only, sub.Called):
		return WakeBlocker{Reason: NotInOnly, Detail: sub.Name}
	}

	isMessage := inbox.MailboxOwner(sub.Name) != ""
	isUrgentNews := sub.IsRoute() && w.EagerRoutes
	isNextJob := jobs.AreLeased(sub) && f.Worker.HasFinished
	return f.pacingBlocker(isMessage || isUrgentNews || isNextJob)
}

// JobsBlocker returns the blocker of a session that gets no more jobs until its user writes to it, or the zero
// value. The user is told of it, even while no job waits (JOB-3.4).
func (f Facts) JobsBlocker() WakeBlocker {
	if f.Worker.BarredAt == 0 {
		return WakeBlocker{}
	}
	return WakeBlocker{Reason: JobsFailed}
}

// pacingBlocker returns the blocker, if any, of an idle session that has a waiter. Urgent mail does
// not wait for Waiter.Every (WAKE-6).
func (f Facts) pacingBlocker(urgent bool) WakeBlocker {
	w, now := f.Waiter, f.Now.UnixMilli()
	next := inbox.NextWake(w.Woken, now, urgent, w.Every.Milliseconds())
	switch noticed := w.Notices.blockerAt(f.Now); {
	case noticed.Reason != "":
		return noticed
	case next > now && w.Error != "":
		return WakeBlocker{Reason: NoticeFailed, Until: time.UnixMilli(next), Detail: w.Error, Quiet: true}
	case w.atRateLimit(f.Now):
		return WakeBlocker{Reason: RateLimit, Until: time.UnixMilli(next)}
	case next > now:
		return WakeBlocker{Reason: Batched, Until: time.UnixMilli(next)}
	case f.ScreenUnknown:
		return WakeBlocker{Reason: ScreenUnknown}
	}
	return WakeBlocker{}
}

// atRateLimit reports whether the session has used up its wake-ups for the hour.
func (w Waiter) atRateLimit(now time.Time) bool {
	return inbox.NextWake(w.Woken, now.UnixMilli(), true, 0)-now.UnixMilli() > inbox.WakePause
}

// MaxWakesForSources is the number of wake-ups in an hour from which the mail of sources causes no more. The rest
// is kept for messages, builds and jobs.
const MaxWakesForSources = inbox.MaxWakes / 2

// SourcesBlocker returns what keeps the mail of sources from waking a session that other mail would wake, or the
// zero value (SRC-2.4).
func (f Facts) SourcesBlocker() WakeBlocker {
	now := f.Now.UnixMilli()
	isOld := func(at int64) bool { return at > now || at <= now-inbox.WakeHour }
	recent := slices.DeleteFunc(slices.Sorted(slices.Values(f.Waiter.Woken)), isOld)
	if len(recent) < MaxWakesForSources {
		return WakeBlocker{}
	}
	return WakeBlocker{Reason: SourcesLimit, Until: time.UnixMilli(recent[len(recent)-MaxWakesForSources] + inbox.WakeHour)}
}
