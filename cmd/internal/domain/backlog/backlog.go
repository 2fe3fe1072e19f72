// Package backlog says when the unread items of a position need somebody (SEE-1.14). status, doctor, the page and the
// metrics all read the same backlogs.
package backlog

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Ages of the oldest unread item, in seconds.
const (
	// LateAge is the age from which a backlog is reported.
	LateAge = 3600
	// overdueAge is the age from which it needs the user although its readers are at work. They may hang, or be too slow.
	overdueAge = 24 * 3600
	// staleAge is the age from which the backlog of a closed session no longer gets an entry of its own.
	staleAge = 7 * 24 * 3600
)

// maxRecent is how many backlogs of closed sessions get entries of their own.
const maxRecent = 3

// Backlog is what waits after one position: that of a subscriber, or under share one that of the whole subscription.
type Backlog struct {
	Subscription inbox.Subscription // only its name and rules
	// Reader is the subscriber. Under share one, it is the one that may pull first, or empty if there is none.
	Reader string
	NextAt int64 // the Unix second from which Reader may pull again, or inbox.Suspended
	// IsReaderClosed is set if this machine knows that Reader's sessions have ended. The database learns that only from
	// the next sweep, if a session was killed.
	IsReaderClosed bool

	Unread   int64
	Age      int64 // of the oldest unread item, in seconds
	IsBound  bool  // Unread and Age may be too high
	Rejected int64 // further items after the position, which the filter rejects
	Running  int64 // jobs of the subscription that workers hold now
	IsPaused bool
}

// Standing says whether somebody must act on a backlog.
type Standing string

// The values of Standing.
const (
	Fine       Standing = "fine"
	InProgress Standing = "in progress" // its old jobs are queued behind running jobs
	HeldBack   Standing = "held back"   // by the rule Every
	Deserted   Standing = "deserted"    // the subscription has no subscriber
	Closed     Standing = "closed"      // its readers' sessions are closed
	Late       Standing = "late"
)

// IsShared reports whether all subscribers of the subscription have this backlog together.
func (b Backlog) IsShared() bool { return b.Subscription.Rules.Share == inbox.One }

// AwaitsClosedSession reports whether the backlog matters only if a closed session is resumed. Jobs and messages matter
// anyway, because their senders expect a result.
func (b Backlog) AwaitsClosedSession() bool {
	isMailbox := inbox.MailboxOwner(b.Subscription.Rules.Queue) != ""
	isClosed := b.NextAt == inbox.Suspended || b.IsReaderClosed
	return isClosed && !b.IsShared() && !isMailbox
}

// StandingAt judges the backlog at a Unix second. A pause is reported in its place, and sessions manage branch subscriptions.
func (b Backlog) StandingAt(now int64) Standing {
	switch {
	case b.Unread == 0, b.IsPaused, b.Subscription.IsRoute():
		return Fine
	case b.Reader == "":
		return Deserted
	case b.NextAt == inbox.Suspended, b.AwaitsClosedSession():
		return Closed
	case b.Age < LateAge:
		return Fine
	case b.Running > 0 && b.Age < overdueAge:
		return InProgress
	case b.obeysInterval(now) && b.Age < b.Subscription.Rules.Every+overdueAge:
		return HeldBack
	}
	return Late
}

// SplitRecent divides the backlogs of closed sessions into a few recent ones and the others, each with the youngest
// first. A session that is never resumed keeps its backlog forever, so only the recent ones deserve much room (SEE-1.17).
func SplitRecent(closed []Backlog) (recent, others []Backlog) {
	byAge := slices.SortedStableFunc(slices.Values(closed), func(a, b Backlog) int { return cmp.Compare(a.Age, b.Age) })
	count := 0
	for count < min(maxRecent, len(byAge)) && byAge[count].Age < staleAge {
		count++
	}
	return byAge[:count], byAge[count:]
}

// obeysInterval reports whether the reader has been free to pull for less than LateAge.
func (b Backlog) obeysInterval(now int64) bool {
	every := b.Subscription.Rules.Every
	isDue := inbox.Due(b.NextAt, every, now)
	hasJustBecomeDue := b.NextAt <= now && now-b.NextAt < LateAge
	return every > 0 && (!isDue || hasJustBecomeDue)
}

// DefeatsLimit reports whether the items after the position keep retention from cutting the queue to maxItems, which is 0
// for no limit.
func (b Backlog) DefeatsLimit(maxItems int64) bool {
	holdsItems := b.Reader != "" && b.NextAt != inbox.Suspended && !b.Subscription.IsRoute()
	return holdsItems && maxItems > 0 && b.Unread+b.Rejected > maxItems
}
