package session

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Pushes has the branches that a session has pushed (SES-9).
//
// A pull reads all bindings of a session. So that its cost does not grow with the pushes, a
// pushed branch is bound only while it may have unread news. For the rest, the session looks at
// the new items of its recipes' queues.
type Pushes struct {
	Branches   []Push           // the one with the latest push or news last
	Candidates []Candidate      // pushes that the server has not confirmed yet
	Finished   []Push           // the last ones whose work is over, so that no look takes them up again
	Since      int64            // Unix second from which items may be new
	Seen       map[string]int64 // by queue: the last item that was looked at
}

// Push is a branch that a session has pushed.
type Push struct {
	Upstream
	Commit   string // empty in some pushes that an earlier release has recorded
	Evidence Evidence
	LoggedAt int64 // Unix microseconds, by this machine's clock; 0 if an earlier release has recorded it
	At       int64 // Unix second, by the inbox's clock
	Unread   bool  // it may have unread news
	Closed   bool  // the work on it is over
}

// lookBack is how many seconds an item may be older than its commit.
const lookBack = 60

const maxFinished = 16

func (p *Pushes) find(branch Upstream) *Push {
	if i := slices.IndexFunc(p.Branches, func(push Push) bool { return push.Same(branch) }); i >= 0 {
		return &p.Branches[i]
	}
	return nil
}

// add records a push, unless a later one of that branch is known.
func (p *Pushes) add(push Push) {
	if push.Unread = true; len(p.Branches) == 0 {
		p.Since, p.Seen = push.At-lookBack, nil
	}
	if known := p.find(push.Upstream); known == nil || push.At >= known.At {
		p.put(push)
	}
}

func (p *Pushes) put(push Push) {
	p.remove(push.Upstream)
	p.Branches = append(p.Branches, push)
}

func (p *Pushes) remove(branch Upstream) {
	p.Branches = slices.DeleteFunc(p.Branches, func(push Push) bool { return push.Same(branch) })
}

// Any reports whether there is a pushed branch, or a candidate for one.
func (p *Pushes) Any() bool { return len(p.Branches)+len(p.Candidates) > 0 }

// Clone returns a copy that shares no memory.
func (p *Pushes) Clone() Pushes {
	return Pushes{slices.Clone(p.Branches), slices.Clone(p.Candidates), slices.Clone(p.Finished), p.Since, maps.Clone(p.Seen)}
}

// Equal reports whether nothing has changed.
func (p *Pushes) Equal(other Pushes) bool {
	sameBranches := slices.Equal(p.Branches, other.Branches) && slices.Equal(p.Candidates, other.Candidates)
	return sameBranches && slices.Equal(p.Finished, other.Finished) && p.Since == other.Since && maps.Equal(p.Seen, other.Seen)
}

// resumePushes takes over what a conversation had pushed before it was closed.
func (s *Session) resumePushes(last *Session) {
	if last != nil {
		for _, push := range last.Pushes.Branches {
			s.Pushes.add(push)
		}
		s.Pushes.Candidates = slices.Concat(s.Pushes.Candidates, last.Pushes.Candidates)
	}
}

// Reset forgets which items were looked at, as the inbox may be another one now.
func (p *Pushes) Reset(now int64) {
	p.Since, p.Seen = now-lookBack, nil
	for i := range p.Branches {
		p.Branches[i].Unread = true
	}
}

// AssignPush gives a session the branch of a push. git logs the pushes of all worktrees in one place,
// so a commit that another session has reported stays with that one, unless there is better evidence.
func (d *SessionSet) AssignPush(s *Session, push Push) {
	if pusher, known := d.lastPusher(push.Upstream); pusher != nil {
		sameCommit := push.Commit == known.Commit
		if sameCommit && !push.Evidence.outweighs(known.Evidence) || !sameCommit && push.LoggedAt < known.LoggedAt {
			return
		}
		if push.At = max(push.At, known.At); pusher != s {
			push.At++
		}
	}
	s.Pushes.add(push)
}

// lastPusher returns the open session that has pushed a branch last, or nil.
func (d *SessionSet) lastPusher(branch Upstream) (last *Session, lastPush *Push) {
	for _, s := range d.Open {
		if push := s.Pushes.find(branch); push != nil && !s.Ended && (lastPush == nil || push.At > lastPush.At) {
			last, lastPush = s, push
		}
	}
	return last, lastPush
}

// keepOnlyLastPushers leaves each branch to the session that has pushed it last.
func (d *SessionSet) keepOnlyLastPushers() {
	for _, s := range d.Open {
		s.Pushes.Branches = slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push Push) bool {
			pusher, _ := d.lastPusher(push.Upstream)
			return pusher != s
		})
	}
}

// HasUnread reports whether a branch may have unread news.
func (p *Pushes) HasUnread() bool {
	return slices.ContainsFunc(p.Branches, func(push Push) bool { return push.Unread })
}

// MarkRead notes that some branches have no unread news left, and drops those whose work is over.
func (p *Pushes) MarkRead(branches []Upstream, now int64) {
	if p.Since > now { // the clock was set back
		p.Since = now - lookBack
	}
	for i, push := range p.Branches {
		p.Branches[i].Unread = push.Unread && !slices.ContainsFunc(branches, push.Same)
		if push.Closed && !p.Branches[i].Unread {
			p.Finished = append(p.Finished[max(0, len(p.Finished)-maxFinished+1):], push)
		}
	}
	p.Branches = slices.DeleteFunc(p.Branches, func(push Push) bool {
		return !push.Unread && (push.Closed || now-push.At > int64(RetentionPeriod/time.Second))
	})
}

// NoteItem notes which branches an item may be about. The filter of a route has the last word.
func (p *Pushes) NoteItem(item inbox.Item, now int64) {
	if now-item.CreatedAt > lookBack || now-p.Since > 2*lookBack {
		p.Since = now - lookBack
	}
	if item.ID <= p.Seen[item.Queue] {
		return
	}
	if p.Seen == nil {
		p.Seen = map[string]int64{}
	}
	p.Seen[item.Queue] = item.ID
	news := newsOf(item)
	for _, push := range slices.Clone(p.Branches) {
		if push.Same(news.Upstream) || news.Branch == "" && bytes.Contains(item.Payload, []byte(domain.JSON(push.Branch))) {
			push.Unread, push.Closed = true, push.Closed || news.Finished && item.CreatedAt >= push.At
			p.put(push)
		}
	}
}

type news struct {
	Upstream
	Kind     string
	Finished bool
}

// newsOf returns the zero value for an item that is not from tundish watch.
func newsOf(item inbox.Item) (n news) {
	if item.Queue == inbox.WatchQueue {
		_ = json.Unmarshal(item.Payload, &n) // any program can publish there
	}
	return n
}

// Nobody watches a branch without a session, so its unread failure may have been fixed since.
// The news of such a branch waits until the poller has looked, and could withdraw it (WATCH-6).
const (
	oldFailure = 30 // seconds
	pollWait   = 90 // the most seconds to wait for the poller
)

// NoteUnreadNews is called with each unread item when a session comes to a branch.
func (s *Session) NoteUnreadNews(item inbox.Item, now int64) {
	if newsOf(item).Kind == "failed" && now-item.CreatedAt > oldFailure {
		s.AwaitPollUntil = now + pollWait
	}
}

// AwaitsPoll reports whether the news of a subscription waits for the poller. now is a Unix second.
func (s *Session) AwaitsPoll(sub inbox.Subscription, now int64) bool {
	return now < s.AwaitPollUntil && sub.Rules.Queue == inbox.WatchQueue && sub.IsRoute()
}
