package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func TestPushesDifferInAnyOfTheirFields(t *testing.T) {
	row := table.Of(t, Pushes{}, new(Pushes).Equal)
	row("equal", true, nil)
	row("a branch", false, func(p *Pushes) { p.Branches = []Push{{}} })
	row("a candidate", false, func(p *Pushes) { p.Candidates = []Candidate{{}} })
	row("a finished push", false, func(p *Pushes) { p.Finished = []Push{{}} })
	row("a time", false, func(p *Pushes) { p.Since++ })
	row("a scanned item", false, func(p *Pushes) { p.Seen = map[string]int64{"q": 1} })
}

func TestAPushIsKeptUntilItIsReadAndOver(t *testing.T) {
	const month = int64(RetentionPeriod / time.Second)
	type kept struct {
		branches, finished int
		unread             bool
	}
	row := table.Of(t, Push{Upstream: onGitHub("fix"), At: 1, Unread: true}, func(p Push) kept {
		pushes := Pushes{Branches: []Push{p}}
		pushes.MarkRead([]Upstream{onGitHub("fix")}, month+1)
		return kept{len(pushes.Branches), len(pushes.Finished), pushes.HasUnread()}
	})
	row("read now", kept{branches: 1}, nil)
	row("read before", kept{branches: 1}, func(p *Push) { p.Branch, p.Unread = "docs", false })
	row("old", kept{}, func(p *Push) { p.At-- })
	row("merged", kept{finished: 1}, func(p *Push) { p.Closed = true })
	row("merged, but unread", kept{branches: 1, unread: true}, func(p *Push) { p.Branch, p.Closed = "docs", true })
}

func pollersItem(fields string) inbox.Item {
	return inbox.Item{ID: 1, Queue: inbox.WatchQueue, CreatedAt: 100, Payload: []byte(`{"repo":"me/app",` + fields + `}`)}
}

func TestAnItemMarksThePushThatItMayBeAbout(t *testing.T) {
	type scan struct {
		push Push
		item inbox.Item
	}
	type marks struct{ unread, closed bool }
	row := table.Of(t, scan{pushOfFix("new", 100), pollersItem(`"branch":"fix","finished":true`)}, func(s scan) marks {
		pushes := Pushes{Branches: []Push{s.push}}
		pushes.NoteItem(s.item, 100)
		return marks{pushes.Branches[0].Unread, pushes.Branches[0].Closed}
	})
	row("its merge", marks{true, true}, nil)
	row("a merge before the push", marks{unread: true}, func(s *scan) { s.push.At++ })
	row("news after its merge", marks{true, true}, func(s *scan) { s.push.Closed, s.item = true, pollersItem(`"branch":"fix"`) })
	row("another branch's news with its name", marks{}, func(s *scan) { s.item = pollersItem(`"branch":"docs","text":"fix"`) })
	row("a webhook with its name", marks{unread: true}, func(s *scan) { s.item.Queue = "github" })
	row("another webhook", marks{}, func(s *scan) { s.item.Queue, s.push.Branch = "github", "docs" })
}

func TestAScanStartsLaterOnceItReachesTooFarBack(t *testing.T) {
	type scan struct{ since, itemAt int64 }
	row := table.Of(t, scan{900, 990}, func(s scan) int64 {
		pushes := Pushes{Since: s.since}
		pushes.NoteItem(inbox.Item{CreatedAt: s.itemAt}, 1000)
		return pushes.Since
	})
	row("a recent item", 900, nil)
	row("an old item", 1000-lookBack, func(s *scan) { s.itemAt = 910 })
	row("an old start", 1000-lookBack, func(s *scan) { s.since = 800 })
}

// Rules: SES-9.20
func TestNewsThatMayBeStaleOrANamesakesAwaitsThePoller(t *testing.T) {
	type news struct {
		branch Upstream
		item   inbox.Item
		sub    inbox.Subscription
	}
	awaits := func(n news) bool {
		s := polledSession("a", n.branch)
		s.NoteUnreadNews(n.item, 200)
		return s.AwaitsPoll(n.sub, 200)
	}
	route := BranchSubscription{inbox.WatchQueue, onGitHub("fix")}.Stored("1", inbox.Rules{Queue: inbox.WatchQueue})
	row := table.Of(t, news{onGitHub("fix"), pollersItem(`"branch":"fix","kind":"failed"`), route}, awaits)
	row("an old failure", true, nil)
	row("a fresh failure", false, func(n *news) { n.item.CreatedAt = 200 })
	row("for the webhooks of the branch", false, func(n *news) { n.sub.Rules.Queue = "github" })
	row("for a subscription of the user's", false, func(n *news) { n.sub.Name = "builds" })

	alias := Upstream{Server: "work", Repo: "me/app", Branch: "fix"}
	row = table.Of(t, news{alias, pollersItem(`"branch":"fix","host":"github.com"`), route}, awaits)
	row("behind an unknown alias", true, nil)
	row("behind a known one", false, func(n *news) { n.branch.RealServer = PublicGitHub })
	row("another branch", false, func(n *news) { n.branch.Branch = "docs" })
	row("news without a server", false, func(n *news) { n.item = pollersItem(`"branch":"fix"`) })
}

func TestOnlyAnAttendedSessionWithThePollerLeavesPushesToWatch(t *testing.T) {
	pusher := polledSession("a", onGitHub("fix"))
	pusher.Pushes.Branches = []Push{pushOfFix("new", 100)}
	row := table.Of(t, pusher, func(s Session) int { return len(ClosedPushes{}.With(&s, 100)) })
	row("attended", 1, nil)
	row("headless", 0, func(s *Session) { s.Headless = true })
	row("without the poller", 0, func(s *Session) { s.Recipes = nil })
}

func TestAClosedPushRecordsAPollWhenItsStateChangesOrAMinuteHasPassed(t *testing.T) {
	type poll struct {
		PollResult
		now int64
	}
	type record struct {
		state    WatchState
		polledAt int64
	}
	row := table.Of(t, poll{PollResult{Seen: true, Settled: true, OpenPull: true}, 101}, func(p poll) (r record) {
		pushes := ClosedPushes{{PushedAt: 100, PolledAt: 100, State: Concluded}}
		for _, push := range pushes.AfterPolls(func(ClosedPush) PollResult { return p.PollResult }, p.now) {
			r = record{push.State, push.PolledAt}
		}
		return r
	})
	row("unchanged", record{Concluded, 100}, nil)
	row("a minute later", record{Concluded, 160}, func(p *poll) { p.now = 160 })
	row("a rerun", record{Watching, 101}, func(p *poll) { p.Settled = false })
	row("not polled", record{Concluded, 100}, func(p *poll) { p.PollResult = PollResult{} })
}

func TestAnUnknownConversationIsNeverResumed(t *testing.T) {
	if (&Session{Key: "a"}).IsResumedBy([]*Session{{Key: "b"}}) {
		t.Error("two sessions without a conversation count as one")
	}
}

func TestABranchOrACandidateCountsAsAPush(t *testing.T) {
	row := table.Of(t, Pushes{}, func(p Pushes) bool { return p.Any() })
	row("neither", false, nil)
	row("a branch", true, func(p *Pushes) { p.Branches = []Push{{}} })
	row("a candidate", true, func(p *Pushes) { p.Candidates = []Candidate{{}} })
}

func TestNewsCountsFromAMinuteBeforeTheFirstPush(t *testing.T) {
	var p Pushes
	check := func(when string, want int64) {
		t.Helper()
		if p.Since != want {
			t.Errorf("%s, news counts from %d, want %d", when, p.Since, want)
		}
	}
	p.add(Push{Upstream: Upstream{Branch: "first"}, At: 1000})
	p.add(Push{Upstream: Upstream{Branch: "second"}, At: 2000})
	check("after two pushes", 940)
	p.MarkRead(nil, 940)
	check("at that very second", 940)
	p.MarkRead(nil, 500)
	check("after the clock was set back", 440)
}
