package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

func TestEachWatchedBranchIsAssignedOnceToAnAttendedSession(t *testing.T) {
	row := table.Of(t, newRivals(), func(r rivals) (agents string) {
		for _, assignment := range r.sessions().Assignments(nil, 100) {
			agents += assignment.Agent()
		}
		return agents
	})
	row("the one that worked last", "a", nil)
	row("that one lacks the poller", "b", func(r *rivals) { r.a.Recipes = nil })
	row("the pusher", "b", func(r *rivals) { r.b.Pushes.Branches = []Push{{Upstream: r.b.Upstream}} })
	row("a pusher without the poller", "a", func(r *rivals) { r.b.Pushes.Branches, r.b.Recipes = []Push{{Upstream: r.b.Upstream}}, nil })
	row("a headless one on another branch", "a", func(r *rivals) { r.b.Upstream, r.b.Headless = onGitHub("fix"), true })
}

func TestAnAssignmentIsOldIfOnlyAnOldPushSpeaksForIt(t *testing.T) {
	onFix, onMain := polledSession("a", onGitHub("fix")), polledSession("a", onGitHub("main"))
	row := table.Of(t, Assignment{Upstream: onGitHub("fix")}, func(a Assignment) bool { return a.IsOld(int64(Week/time.Second) + 1) })
	row("an old push", true, nil)
	row("a recent push", false, func(a *Assignment) { a.Closed.PushedAt++ })
	row("an open pull request", false, func(a *Assignment) { a.Closed.HasOpenPull = true })
	row("checked out", false, func(a *Assignment) { a.Session = &onFix })
	row("its session has moved on", true, func(a *Assignment) { a.Session = &onMain })
}

func TestACheckoutIsSharedWithMovedSessionsOfItsWorktree(t *testing.T) {
	moved := newRivals()
	moved.b.Moved = true
	row := table.Of(t, moved, func(r rivals) string {
		r.sessions().CheckOut(&r.a, r.a.Recipes, Checkout{Upstream: onGitHub("fix")})
		return r.b.Upstream.Branch
	})
	row("moved", "fix", nil)
	row("not moved", "main", func(r *rivals) { r.b.Moved = false })
	row("another folder", "main", func(r *rivals) { r.b.Folder = "web" })
	row("another container", "main", func(r *rivals) { r.b.PIDNamespace = "other" })
	row("without recipes, git was not asked", "main", func(r *rivals) { r.a.Recipes = nil })
}

func TestOnlyNamesWhoseBindingsChangeAreInThePlan(t *testing.T) {
	settled := newRivals()
	settled.b.Role = ""
	settled.sessions().Reconcile("1")
	unbind := func(s *Session) { s.Recipes, s.BranchSubscriptions = nil, nil }
	row := table.Of(t, settled, func(r rivals) (steps string) {
		plan := r.sessions().Reconcile("1")
		for _, name := range plan.Suspend {
			steps += "suspend " + name
		}
		for _, bind := range plan.Bind {
			steps += "bind " + bind.Name
		}
		return steps
	})
	row("no change", "", nil)
	row("a record of an earlier release", "bind a", func(r *rivals) { r.a.SelectsByServer = false })
	row("such a record without the poller", "", func(r *rivals) { r.a.SelectsByServer = false; unbind(&r.a) })
	row("a role may have lost its bindings", "bind b", func(r *rivals) { r.b.Rebind = true })
	row("it needs none", "", func(r *rivals) { r.b.Rebind = true; unbind(&r.b) })
	row("a session ends", "suspend a", func(r *rivals) { r.a.Ended = true })
	row("its name is taken over", "", func(r *rivals) { r.a.Ended, r.b.Name = true, "a" })
	row("a role ends", "bind b", func(r *rivals) { r.b.Ended = true })
	row("it had no bindings", "", func(r *rivals) { r.b.Ended = true; unbind(&r.b) })
}

func TestASessionIsBoundToItsBranchAndItsUnreadPushes(t *testing.T) {
	pushed := func(name string, unread bool) []Push { return []Push{{Upstream: onGitHub(name), Unread: unread}} }
	row := table.Of(t, newRivals(), func(r rivals) int { return len(r.sessions().wantedSubscriptions(&r.a)) })
	row("its branch", 1, nil)
	row("no branch", 0, func(r *rivals) { r.a.Upstream = Upstream{} })
	row("the other has pushed it", 0, func(r *rivals) { r.b.Pushes.Branches = pushed("main", true) })
	row("the other gets no news", 1, func(r *rivals) { r.b.Pushes.Branches, r.b.Recipes = pushed("main", true), nil })
	row("an unread push", 2, func(r *rivals) { r.a.Pushes.Branches = pushed("fix", true) })
	row("a read push", 1, func(r *rivals) { r.a.Pushes.Branches = pushed("fix", false) })
	row("a push of its branch", 1, func(r *rivals) { r.a.Pushes.Branches = pushed("main", true) })
}

func TestABranchIsPolledOnlyAsASessionNamesIt(t *testing.T) {
	row := table.Of(t, polledSession("a", onGitHub("fix")), func(s Session) bool {
		_, isPolled := (&KnownSessions{Open: []*Session{&s}}).PolledBranch(onGitHub("fix"))
		return isPolled
	})
	row("checked out", true, nil)
	row("without the poller", false, func(s *Session) { s.Recipes = nil })
	row("another branch", false, func(s *Session) { s.Upstream.Branch = "main" })
	row("behind an alias", false, func(s *Session) { s.Upstream.Server = "work" })
}

func TestAnEndedSessionLeadsNoSubscription(t *testing.T) {
	bound := newRivals()
	bound.a.BranchSubscriptions = []string{"news"}
	row := table.Of(t, bound, func(r rivals) string { return r.sessions().Leader(&r.b, "news").Name })
	row("open", "a", nil)
	row("ended", "b", func(r *rivals) { r.a.Ended = true })
}
