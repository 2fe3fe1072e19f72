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

// Pushes holds the branches that a session has pushed (SES-9).
//
// A pull reads all bindings of a session. To keep its cost independent of the number of pushes, a
// session is bound to a pushed branch only while the branch may have unread news. It learns of such
// news by scanning the new items in the queues of its recipes.
type Pushes struct {
	Branches   []Push           // ordered by their last push or news, the latest last
	Candidates []Candidate      // pushes that the server has not confirmed yet
	Finished   []Push           // recently finished pushes, kept so that no search finds them again
	Since      int64            // Unix second from which items are scanned
	Seen       map[string]int64 // by queue: the id of the last scanned item
}

// Push is a branch that a session has pushed.
type Push struct {
	Upstream
	Commit   string // empty in some pushes that an earlier release has stored
	Evidence Evidence
	LoggedAt int64 // Unix microseconds, by this machine's clock; 0 in a push stored before 0.3.0
	At       int64 // Unix second, by the inbox's clock
	Unread   bool  // the branch may have unread news
	Closed   bool  // the branch is finished, as after a merge
}

// lookBack is how many seconds before the present a scan for new items starts. An item gets its
// timestamp before its transaction commits, so it can be up to that old when it first becomes
// visible.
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
	push.Unread = true
	if len(p.Branches) == 0 {
		p.Since, p.Seen = push.At-lookBack, nil
	}
	if known := p.find(push.Upstream); known == nil || push.At >= known.At {
		p.put(push)
	}
}

// put stores a push as the latest one, and removes any other push of its branch.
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

// Equal reports whether two values have the same contents.
func (p *Pushes) Equal(other Pushes) bool {
	sameBranches := slices.Equal(p.Branches, other.Branches) && slices.Equal(p.Candidates, other.Candidates)
	sameProgress := p.Since == other.Since && maps.Equal(p.Seen, other.Seen)
	return sameBranches && sameProgress && slices.Equal(p.Finished, other.Finished)
}

// resumePushes takes over the pushes from the previous record of a conversation, which may be nil.
func (s *Session) resumePushes(last *Session) {
	if last != nil {
		for _, push := range last.Pushes.Branches {
			s.Pushes.add(push)
		}
		s.Pushes.Candidates = slices.Concat(s.Pushes.Candidates, last.Pushes.Candidates)
	}
}

// Reset forgets which items were scanned, because the database may have been replaced.
func (p *Pushes) Reset(now int64) {
	p.Since, p.Seen = now-lookBack, nil
	for i := range p.Branches {
		p.Branches[i].Unread = true
	}
}

// AssignPush makes s the session that gets the news of a pushed branch. Git logs the pushes of all
// worktrees in one place, so several sessions can find the same push. The session that found it
// first keeps the branch, unless another session has stronger evidence for the push.
func (set *KnownSessions) AssignPush(s *Session, push Push) {
	if pusher, known := set.lastPusher(push.Upstream); pusher != nil {
		sameCommit := push.Commit == known.Commit
		isDuplicate := sameCommit && !push.Evidence.outweighs(known.Evidence)
		isOutdated := !sameCommit && push.LoggedAt < known.LoggedAt
		if isDuplicate || isOutdated {
			return
		}
		push.At = max(push.At, known.At)
		if pusher != s {
			push.At++ // the later time makes s the last pusher
		}
	}
	s.Pushes.add(push)
}

// lastPusher returns the open session that has pushed a branch last, and that push. Both are nil if
// no open session has pushed the branch.
func (set *KnownSessions) lastPusher(branch Upstream) (last *Session, lastPush *Push) {
	for _, s := range set.Open {
		push := s.Pushes.find(branch)
		if push == nil || s.Ended {
			continue
		}
		if lastPush == nil || push.At > lastPush.At {
			last, lastPush = s, push
		}
	}
	return last, lastPush
}

// keepOnlyLastPushers removes each pushed branch from all sessions but the one that pushed it last.
func (set *KnownSessions) keepOnlyLastPushers() {
	for _, s := range set.Open {
		s.Pushes.Branches = slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push Push) bool {
			pusher, _ := set.lastPusher(push.Upstream)
			return pusher != s
		})
	}
}

// HasUnread reports whether a branch may have unread news.
func (p *Pushes) HasUnread() bool {
	return slices.ContainsFunc(p.Branches, func(push Push) bool { return push.Unread })
}

// MarkRead notes that some branches have no unread news left. It then drops the branches without
// unread news that are finished or older than [RetentionPeriod].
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

// NoteItem marks the pushed branches that an item may be about as unread. A wrong guess is
// harmless, because the filter of the branch subscription decides what is delivered.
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
		// An item that is not the poller's, such as a webhook, may name the branch anywhere.
		mentionsBranch := news.Branch == "" && bytes.Contains(item.Payload, []byte(domain.JSON(push.Branch)))
		if push.Same(news.Upstream) || mentionsBranch {
			finishesPush := news.Finished && item.CreatedAt >= push.At
			push.Unread = true
			push.Closed = push.Closed || finishesPush
			p.put(push)
		}
	}
}

// news holds the fields of a poller's item that sessions need.
type news struct {
	Upstream
	Kind     string
	Finished bool
}

// newsOf returns the zero value for an item that is not from tundish watch.
func newsOf(item inbox.Item) (n news) {
	if item.Queue == inbox.WatchQueue {
		_ = json.Unmarshal(item.Payload, &n) // any program can publish there
		n.RealServer = n.Server              // the poller names the server by its real name
	}
	return n
}

// A branch is not polled while no session works on it, so an unread failure may have been fixed
// since. When a session takes up such a branch, the branch's news is held back until the next poll,
// which may withdraw the failure (WATCH-6). The same wait lets the poller find out whether unread
// news is from the branch's own server (SES-9.20).
const (
	staleFailureAge = 30 // the age in seconds from which a failure may be stale
	pollWait        = 90 // the most seconds to wait for the poller
)

// NoteUnreadNews must be called with each unread item of a branch that the session has just taken
// up. It sets AwaitPollUntil, which holds back the poller's news until the next poll, in two cases:
// the item reports a failure that may be stale, or it may be about another server's branch.
func (s *Session) NoteUnreadNews(item inbox.Item, now int64) {
	unread := newsOf(item)
	mayBeStale := unread.Kind == "failed" && now-item.CreatedAt > staleFailureAge
	mayBeForNamesake := unread.KnownServer() != "" && slices.ContainsFunc(s.Branches(), func(branch Upstream) bool {
		return branch.KnownServer() == "" && branch.Same(unread.Upstream)
	})
	if mayBeStale || mayBeForNamesake {
		s.AwaitPollUntil = now + pollWait
	}
}

// AwaitsPoll reports whether the news of a subscription must wait for the next poll. now is a Unix
// second.
func (s *Session) AwaitsPoll(sub inbox.Subscription, now int64) bool {
	return now < s.AwaitPollUntil && sub.Rules.Queue == inbox.WatchQueue && sub.IsRoute()
}
