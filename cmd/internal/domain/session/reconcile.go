package session

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// KnownSessions holds one user's sessions of one inbox, as this machine sees them.
type KnownSessions struct {
	Open      []*Session // ordered by WorkedAt, the latest first
	Elsewhere []Neighbor // sessions whose records this process cannot read
}

// Plan lists the changes that bring the inbox in line with the session records.
type Plan struct {
	Close   []*Session         // sessions whose records are to be closed
	Evict   []Neighbor         // neighbors that are gone, or whose name another session has taken
	Suspend []string           // automatic names that no open session uses any more
	Bind    []SubscriptionPlan // names whose branch subscriptions change
}

// SubscriptionPlan lists all branch subscriptions that a name should be bound to. Sessions that
// share a role share one plan.
type SubscriptionPlan struct {
	Name string
	Join []BranchSubscription // the subscriptions to bind
	Keep []string             // the names of the subscriptions that are bound already
}

// BranchSubscription identifies the subscription that brings a session the news about one branch.
// Recipe names the ready-made subscription whose rules it uses, such as the poller's. The public
// API calls a branch subscription a route; see [inbox.Route].
type BranchSubscription struct {
	Recipe string
	Upstream
}

// NewsServer returns the server whose news the subscription selects. It is empty for the recipes of
// webhooks, which select by repository and branch alone. A server counts as github.com until the
// poller has found its real name, because most ssh aliases stand for that. Meanwhile,
// [Session.NoteUnreadNews] holds back the news (SES-9.20).
func (r BranchSubscription) NewsServer() string {
	if r.Recipe != inbox.WatchQueue {
		return ""
	}
	return cmp.Or(r.KnownServer(), PublicGitHub)
}

// Stored returns the subscription as the inbox stores it for a user id, with the given rules.
func (r BranchSubscription) Stored(user string, rules inbox.Rules) inbox.Subscription {
	repository := r.Repo
	if server := r.NewsServer(); server != "" && server != PublicGitHub {
		repository = server + "/" + r.Repo
	}
	return inbox.Route(user, r.Recipe, repository, r.Branch, rules)
}

// Name returns the name under which the subscription is stored for a user id.
func (r BranchSubscription) Name(user string) string { return r.Stored(user, inbox.Rules{}).Name }

// NameWithoutServer returns the name under which releases before 0.3.0 have stored the subscription for any server. It
// is also the name for a branch on github.com.
func (r BranchSubscription) NameWithoutServer(user string) string {
	return inbox.Route(user, r.Recipe, r.Repo, r.Branch, inbox.Rules{}).Name
}

// CheckOut sets the recipes and the checked-out branch of a session. If other sessions in the same
// worktree are marked as Moved, it gives them the same branch.
func (set *KnownSessions) CheckOut(s *Session, recipes []string, c Checkout) {
	s.Recipes, s.Checkout, s.Moved = recipes, c, false
	for _, other := range set.Open {
		sameWorktree := other.Folder == s.Folder && other.PIDNamespace == s.PIDNamespace
		if len(recipes) > 0 && sameWorktree && other.Moved {
			other.Checkout, other.Moved = c, false
		}
	}
}

// Reconcile removes the sessions that have ended, and derives the branch subscriptions of the
// others. It updates the sessions in place, and returns the changes for the inbox (SES-8, SES-9).
func (set *KnownSessions) Reconcile(user string) Plan {
	plan, changed := set.closeEnded()
	set.keepOnlyLastPushers()

	wanted := map[string]SubscriptionPlan{}
	for _, s := range set.Open {
		s.Rebind = s.Rebind || s.Polled() && !s.SelectsByServer
		if s.Rebind {
			s.SettledThrough = 0 // a restored or new database may have other open mail up to the same id
		}

		var names []string
		forName := wanted[s.Name]
		for _, subscription := range set.wantedSubscriptions(s) {
			name := subscription.Name(user)
			if slices.Contains(names, name) { // branches on two servers share the subscriptions for webhooks
				continue
			}
			names = append(names, name)
			if slices.Contains(s.BranchSubscriptions, name) && !s.Rebind {
				forName.Keep = append(forName.Keep, name)
			} else {
				forName.Join = append(forName.Join, subscription)
			}
		}
		wanted[s.Name] = forName

		needsBindings := s.HasOwnName() || len(names) > 0
		if !slices.Equal(names, s.BranchSubscriptions) || s.Rebind && needsBindings {
			changed = append(changed, s.Name)
		}
		s.BranchSubscriptions = names
		s.Rebind, s.SelectsByServer = false, true
		s.HasPushes, s.HasPushNews = s.Pushes.Any(), s.Pushes.HasUnread()
	}

	slices.Sort(changed)
	for _, name := range slices.Compact(changed) {
		plan.Bind = append(plan.Bind, SubscriptionPlan{name, wanted[name].Join, wanted[name].Keep})
	}
	return plan
}

// closeEnded removes the ended sessions from the set, and plans their closing. It also returns the
// roles that lose branch subscriptions as a result.
func (set *KnownSessions) closeEnded() (plan Plan, roles []string) {
	for _, s := range set.Open {
		if !s.Ended {
			continue
		}
		plan.Close = append(plan.Close, s)
		if s.HasOwnName() && !set.isNameTaken(s.Name) {
			plan.Suspend = append(plan.Suspend, s.Name)
		} else if !s.HasOwnName() && len(s.BranchSubscriptions) > 0 {
			roles = append(roles, s.Name)
		}
	}
	set.Open = slices.DeleteFunc(slices.Clone(set.Open), func(s *Session) bool { return s.Ended })

	for _, n := range set.Elsewhere {
		taken := set.isNameTaken(n.Name)
		wasReplaced := taken && !n.Alive()
		if n.isGone() || wasReplaced {
			plan.Evict = append(plan.Evict, n)
			if !taken {
				plan.Suspend = append(plan.Suspend, n.Name)
			}
		}
	}
	return plan, roles
}

// wantedSubscriptions returns the branch subscriptions that a session should be bound to. A branch
// belongs to the session that pushed it last, or else to all sessions that have it checked out.
func (set *KnownSessions) wantedSubscriptions(s *Session) (subscriptions []BranchSubscription) {
	pusher, _ := set.lastPusher(s.Upstream)
	for _, recipe := range s.Recipes {
		goesToPusher := pusher != nil && pusher != s && slices.Contains(pusher.Recipes, recipe)
		if s.Upstream.Repo != "" && !goesToPusher {
			subscriptions = append(subscriptions, BranchSubscription{recipe, s.Upstream})
		}
	}
	unread := slices.DeleteFunc(slices.Clone(s.Pushes.Branches), func(push Push) bool { return !push.Unread || push.Same(s.Upstream) })
	for _, push := range unread[max(0, len(unread)-maxBoundPushes):] {
		for _, recipe := range s.Recipes {
			subscriptions = append(subscriptions, BranchSubscription{recipe, push.Upstream})
		}
	}
	return subscriptions
}

// maxBoundPushes is the most pushed branches that a session is bound to at once, which limits the
// work of one hook. The branches with the latest news are bound first, and the others follow once
// that news is read.
const maxBoundPushes = 8

// PolledBranch looks for branch among the branches of the sessions that get news from the poller.
// It returns the branch as the session's record has it, which may differ in case. The boolean is
// false if no such session has the branch.
func (set *KnownSessions) PolledBranch(branch Upstream) (Upstream, bool) {
	for _, s := range set.Open {
		for _, b := range s.Branches() {
			if s.Polled() && b.Same(branch) && strings.EqualFold(b.Server, branch.Server) {
				return b, true
			}
		}
	}
	return Upstream{}, false
}

// Recipient returns the session that the poller's news about a branch wakes, or nil.
func (set *KnownSessions) Recipient(branch Upstream) *Session {
	if pusher, _ := set.lastPusher(branch); pusher != nil && pusher.Polled() {
		return pusher
	}
	if i := slices.IndexFunc(set.Open, func(s *Session) bool { return s.Polled() && s.Upstream.Same(branch) }); i >= 0 {
		return set.Open[i]
	}
	return nil
}

// Leader returns the session that the news of a branch subscription wakes. Of the sessions that
// share the subscription with s, that is the one that worked last.
func (set *KnownSessions) Leader(s *Session, subscription string) *Session {
	for _, other := range set.Open {
		if other.Key == s.Key {
			break
		}
		if slices.Contains(other.BranchSubscriptions, subscription) && !other.Moved && !other.Ended {
			return other
		}
	}
	return s
}
