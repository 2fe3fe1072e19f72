package backlog

import (
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

const now, day = 1_000_000, 24 * 3600

func lateBacklog() Backlog {
	return Backlog{Subscription: inbox.Subscription{Name: "s", Rules: inbox.DefaultRules("q")}, Reader: "ann", Unread: 2, Age: LateAge}
}

func ofBranch(b *Backlog) {
	b.Subscription = inbox.Route("ann", "github-ci", "me/app", "main", b.Subscription.Rules)
}

// Rules: SEE-1.13, SEE-1.14, SEE-1.17
func TestStandingOfABacklog(t *testing.T) {
	daily := func(nextAt, age int64) func(*Backlog) {
		return func(b *Backlog) { b.Subscription.Rules.Every, b.NextAt, b.Age = day, nextAt, age }
	}

	row := table.Of(t, lateBacklog(), func(b Backlog) Standing { return b.StandingAt(now) })
	row("an hour old", Late, nil)
	row("a second younger", Fine, func(b *Backlog) { b.Age-- })
	row("empty", Fine, func(b *Backlog) { b.Unread = 0 })
	row("paused", Fine, func(b *Backlog) { b.IsPaused = true })
	row("of a branch", Fine, ofBranch)
	row("its session is closed", Closed, func(b *Backlog) { b.NextAt = inbox.Suspended })
	row("its session is closed, and it is new", Closed, func(b *Backlog) { b.NextAt, b.Age = inbox.Suspended, 0 })
	row("its session was killed", Closed, func(b *Backlog) { b.IsReaderClosed = true })
	row("shared, and all sessions are closed", Closed, func(b *Backlog) { b.NextAt, b.Subscription.Rules.Share = inbox.Suspended, inbox.One })
	row("shared, and one session was killed", Late, func(b *Backlog) { b.IsReaderClosed, b.Subscription.Rules.Share = true, inbox.One })
	row("no subscriber", Deserted, func(b *Backlog) { b.Reader, b.Age = "", 0 })
	row("a job is running", InProgress, func(b *Backlog) { b.Running = 1 })
	row("a job is running, but it is a day old", Late, func(b *Backlog) { b.Running, b.Age = 1, day })
	row("its reader has just pulled, without an interval", Late, func(b *Backlog) { b.NextAt = now })
	row("the next delivery is tomorrow", HeldBack, daily(now+day, LateAge))
	row("the delivery has just become due", HeldBack, daily(now-LateAge+1, day))
	row("the delivery has been due for an hour", Late, daily(now-LateAge, day))
	row("the time of the delivery comes from a wrong clock", Late, daily(now+9*day, LateAge))
	row("the deliveries do not keep up", Late, daily(now+day, 2*day))
}

// Rules: SEE-1.14
func TestWhichBacklogDefeatsALimitOfOneItem(t *testing.T) {
	row := table.Of(t, lateBacklog(), func(b Backlog) bool { return b.DefeatsLimit(1) })
	row("two unread items", true, nil)
	row("one", false, func(b *Backlog) { b.Unread = 1 })
	row("one, and a rejected one", true, func(b *Backlog) { b.Unread, b.Rejected = 1, 1 })
	row("no subscriber", false, func(b *Backlog) { b.Reader = "" })
	row("its session is closed", false, func(b *Backlog) { b.NextAt = inbox.Suspended })
	row("of a branch", false, ofBranch)

	if lateBacklog().DefeatsLimit(0) {
		t.Error("0 is taken for a limit")
	}
}

// Rules: WEB-8.5
func TestOnlyItsOwnSubscriptionsAwaitAClosedSession(t *testing.T) {
	check := table.Of(t, Backlog{NextAt: inbox.Suspended}, Backlog.AwaitsClosedSession)
	check("its own subscription", true, nil)
	check("the session is open", false, func(b *Backlog) { b.NextAt = 0 })
	check("the session was killed", true, func(b *Backlog) { b.NextAt, b.IsReaderClosed = 0, true })
	check("shared jobs", false, func(b *Backlog) { b.Subscription.Rules.Share = inbox.One })
	check("its mailbox", false, func(b *Backlog) { b.Subscription.Rules.Queue = "mail:fixer" })
}

// Rules: SEE-1.17
func TestOnlyAFewYoungBacklogsAreRecent(t *testing.T) {
	check := func(ages []int64, want string) {
		t.Helper()
		var closed []Backlog
		for _, age := range ages {
			closed = append(closed, Backlog{Age: age})
		}
		agesOf := func(backlogs []Backlog) (ages []int64) {
			for _, b := range backlogs {
				ages = append(ages, b.Age)
			}
			return ages
		}
		recent, others := SplitRecent(closed)
		if got := fmt.Sprint(agesOf(recent), agesOf(others)); got != want {
			t.Errorf("%v: got %s, want %s", ages, got, want)
		}
	}

	check(nil, "[] []")
	check([]int64{5, 4, 3, 2, 1}, "[1 2 3] [4 5]")
	check([]int64{7 * day, 7*day - 1}, "[604799] [604800]")
}

// Rules: SEE-1.16
func TestTheLastDeathNeedNotBeThatOfTheLastItem(t *testing.T) {
	if got := LastDeath([]inbox.Lease{{Until: 9}, {Until: 5}}); got != 9 {
		t.Errorf("got %d, want 9", got)
	}
}
