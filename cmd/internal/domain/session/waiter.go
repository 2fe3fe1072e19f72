package session

import (
	"slices"
	"time"
)

// Waiter describes the process that waits for the mail of a session.
type Waiter struct {
	Runs, Killed bool
	InTurn       bool   // a plugin has started it for the length of a turn
	IsExpected   bool   // the session should have one whenever it is idle
	IsStuck      bool   // see Health.IsStuck
	Restarts     bool   // another background process will start it again
	Trouble      string // why its work keeps failing, or why it has ended

	Woken       []int64       // the times of recent wake-ups, in Unix milliseconds
	Every       time.Duration // the least time between wake-ups for items that are not urgent
	EagerRoutes bool          // news about a branch counts as urgent
	Only        []string      // the subscriptions whose items wake the session; nil for all
	Error       string        // why its last notice to the host failed
	Notices     Notices
}

// Notices counts the notices that a waiter has sent for mail that is still unread.
type Notices struct {
	Mail         string `json:"mail"` // identifies that mail
	Conversation string `json:"to"`
	Count        int    `json:"count"`
	LastAt       int64  `json:"at"` // Unix milliseconds
}

const (
	// MaxNotices is the most notices that are sent for the same mail (WAKE-7.2).
	MaxNotices = 3
	// noticePatience is how long a notice has to bring about a delivery.
	noticePatience = 40 * time.Second
	// waiterGrace is how long after a hook or a wake-up a new waiter may still be starting.
	waiterGrace = 15 * time.Second
)

// MayBeBroken reports whether [WakeBlockerFor] can return a reason for which IsAboutWaiter is true.
func (w Waiter) MayBeBroken() bool {
	if !w.Runs {
		return w.Killed || w.IsExpected
	}
	return w.IsStuck || w.Trouble != "" || w.Notices.Count >= MaxNotices
}

// IsAboutWaiter reports whether the reason is a fault of the waiter. The user is notified of it once
// mail waits that would wake the session (HEAL-3).
func (r Reason) IsAboutWaiter() bool {
	return slices.Contains([]Reason{WaiterKilled, WaiterMissing, WaiterStuck, NoticeFailed, NoticeIgnored}, r)
}

// waiterBlocker returns the blocker of an idle session whose waiter does not work, or the zero value.
func (f Facts) waiterBlocker() WakeBlocker {
	w := f.Waiter
	lastActive := time.UnixMicro(max(f.Session.WorkedAt, f.Session.ShownAt))
	if len(w.Woken) > 0 && slices.Max(w.Woken) > lastActive.UnixMilli() {
		lastActive = time.UnixMilli(slices.Max(w.Woken))
	}
	mayBeStarting := f.Now.Sub(lastActive).Abs() < waiterGrace

	switch {
	case w.Killed:
		return WakeBlocker{Reason: WaiterKilled, Detail: w.Trouble, Quiet: w.Restarts || mayBeStarting}
	case !w.Runs && w.IsExpected && !mayBeStarting:
		return WakeBlocker{Reason: WaiterMissing, Detail: w.Trouble, Quiet: w.Restarts}
	case !w.Runs:
		return WakeBlocker{Reason: NoWaiter}
	case w.IsStuck:
		return WakeBlocker{Reason: WaiterStuck, Quiet: w.Restarts}
	case w.Trouble != "" && w.Error != "":
		return WakeBlocker{Reason: NoticeFailed, Detail: w.Error}
	case w.Trouble != "":
		return WakeBlocker{Reason: WaiterStuck, Detail: w.Trouble}
	}
	return WakeBlocker{}
}

// blockerAt returns the blocker that earlier notices cause for their mail, or the zero value.
func (n Notices) blockerAt(now time.Time) WakeBlocker {
	sent := time.UnixMilli(n.LastAt)
	switch {
	case n.Count > 0 && now.Sub(sent).Abs() < noticePatience:
		return WakeBlocker{Reason: NoticeSent, Until: sent.Add(noticePatience)}
	case n.Count >= MaxNotices:
		return WakeBlocker{Reason: NoticeIgnored}
	}
	return WakeBlocker{}
}

// ExistingWaiter describes the waiter that a new waiter finds already running for its session.
type ExistingWaiter struct {
	Health
	SameConversation bool // both waiters serve the same conversation
	TimesOut         bool // its host ends each waiter after some time, the oldest first
}

// Stays reports whether the existing waiter should keep running. If not, the new waiter ends it and
// takes its place (WAKE-4).
func (r ExistingWaiter) Stays() bool {
	return r.SameConversation && !r.Outdated && !r.Retired && !r.IsStuck() && !r.TimesOut
}
