package session

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// SessionSet has one user's sessions of one inbox, as this machine sees them.
type SessionSet struct {
	Open      []*Session // the one that worked last first
	Elsewhere []Neighbor
}

// Plan says how to bring the inbox in line with the records. Its parts are applied in order.
type Plan struct {
	Close   []*Session // their records
	Evict   []Neighbor // that are gone, or whose name has passed on
	Suspend []string   // automatic names that no session has any more
	Bind    []SubscriptionPlan
}

// SubscriptionPlan has all the routes of a name, which sessions with a role share.
type SubscriptionPlan struct {
	Name string
	Join []BranchSubscription
	Keep []string // the names of those that it has already
}

// BranchSubscription takes one recipe's news of a branch to a session.
type BranchSubscription struct {
	Recipe string
	Upstream
}

// Name returns the name of the route's subscription for a user.
func (r BranchSubscription) Name(user string) string {
	return inbox.Route(user, r.Recipe, r.Repo, r.Branch, inbox.Rules{}).Name
}

// CheckOut gives a session its recipes and its branch. The others in its worktree are on that
// branch too.
func (d *SessionSet) CheckOut(s *Session, recipes []string, c Checkout) {
	s.Recipes, s.Checkout, s.Moved = recipes, c, false
	for _, other := range d.Open {
		if len(recipes) > 0 && other.Moved && other.Folder == s.Folder && other.PIDNamespace == s.PIDNamespace {
			other.Checkout, other.Moved = c, false
		}
	}
}

// Reconcile closes the sessions that have ended, and gives the others their routes (SES-8, SES-9).
func (d *SessionSet) Reconcile(user string) Plan {
	plan, changed := d.closeEnded()
	d.keepOnlyLastPushers()
	wanted := map[string]SubscriptionPlan{}
	for _, s := range d.Open {
		var names []string
		b := wanted[s.Name]
		for _, subscription := range d.wantedSubscriptions(s) {
			name := subscription.Name(user)
			if names = append(names, name); slices.Contains(s.BranchSubscriptions, name) && !s.Rebind {
				b.Keep = append(b.Keep, name)
			} else {
				b.Join = append(b.Join, subscription)
			}
		}
		wanted[s.Name] = b
		if !slices.Equal(names, s.BranchSubscriptions) || s.Rebind && (s.HasOwnName() || len(names) > 0) {
			changed = append(changed, s.Name)
		}
		s.BranchSubscriptions, s.Rebind, s.HasPushes, s.HasPushNews = names, false, s.Pushes.Any(), s.Pushes.HasUnread()
	}
	slices.Sort(changed)
	for _, name := range slices.Compact(changed) {
		plan.Bind = append(plan.Bind, SubscriptionPlan{name, wanted[name].Join, wanted[name].Keep})
	}
	return plan
}

// closeEnded also returns the roles that lose routes with a session.
func (d *SessionSet) closeEnded() (plan Plan, roles []string) {
	for _, s := range d.Open {
		if !s.Ended {
			continue
		}
		if plan.Close = append(plan.Close, s); s.HasOwnName() && !d.isNameTaken(s.Name) {
			plan.Suspend = append(plan.Suspend, s.Name)
		} else if !s.HasOwnName() && len(s.BranchSubscriptions) > 0 {
			roles = append(roles, s.Name)
		}
	}
	d.Open = slices.DeleteFunc(slices.Clone(d.Open), func(s *Session) bool { return s.Ended })
	for _, n := range d.Elsewhere {
		if taken := d.isNameTaken(n.Name); n.isGone() || taken && !n.Alive() {
			if plan.Evict = append(plan.Evict, n); !taken {
				plan.Suspend = append(plan.Suspend, n.Name)
			}
		}
	}
	return plan, roles
}

// wantedSubscriptions returns the routes that a session is to be bound to. A branch is for the session that
// has pushed it, or else for those that have it checked out.
func (d *SessionSet) wantedSubscriptions(s *Session) (subscriptions []BranchSubscription) {
	pusher, _ := d.lastPusher(s.Upstream)
	for _, recipe := range s.Recipes {
		if s.Upstream.Repo != "" && (pusher == nil || pusher == s || !slices.Contains(pusher.Recipes, recipe)) {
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

// maxBoundPushes limits the work of one hook. Branches with older news follow when these are read.
const maxBoundPushes = 8

// PolledBranch returns a branch as the record of a polled session names it.
func (d *SessionSet) PolledBranch(branch Upstream) (Upstream, bool) {
	for _, s := range d.Open {
		for _, b := range s.Branches() {
			if s.Polled() && b.Same(branch) && strings.EqualFold(b.Host, branch.Host) {
				return b, true
			}
		}
	}
	return Upstream{}, false
}

// Recipient returns the session that the poller's news of a branch wakes, or nil.
func (d *SessionSet) Recipient(branch Upstream) *Session {
	if pusher, _ := d.lastPusher(branch); pusher != nil && pusher.Polled() {
		return pusher
	}
	if i := slices.IndexFunc(d.Open, func(s *Session) bool { return s.Polled() && s.Upstream.Same(branch) }); i >= 0 {
		return d.Open[i]
	}
	return nil
}

// Leader returns the session that a route's news wakes: of those on the route, the one that
// worked last.
func (d *SessionSet) Leader(s *Session, subscription string) *Session {
	for _, other := range d.Open {
		if other.Key == s.Key {
			break
		}
		if slices.Contains(other.BranchSubscriptions, subscription) && !other.Moved && !other.Ended {
			return other
		}
	}
	return s
}
