package session

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

const pushTime = 1_800_000_000

func pusherOf(name string, pushes ...Push) *Session {
	return &Session{Name: name, Recipes: []string{inbox.WatchQueue}, HasPushes: true, Pushes: Pushes{Branches: pushes}}
}

// Rules: WATCH-14.1, WATCH-14.2, WATCH-14.9
func TestOnlyAPollEndsTheWatchOfAClosedPush(t *testing.T) {
	const soon, overdue = time.Minute, MaxWatchAfterPush
	running, finished := PollResult{Seen: true}, PollResult{Seen: true, Finished: true}
	for name, c := range map[string]struct {
		before   WatchState
		result   PollResult
		after    time.Duration
		want     WatchState
		wantKept bool
	}{
		"the checks run":                    {Watching, running, soon, Watching, true},
		"another check may still start":     {Watching, finished, soon, Watching, true},
		"they have passed":                  {Watching, PollResult{Seen: true, Finished: true, Settled: true}, soon, Concluded, false},
		"they have failed":                  {Watching, PollResult{Seen: true, Finished: true, Settled: true, Red: true}, soon, Concluded, true},
		"one has failed and others run":     {Watching, PollResult{Seen: true, Red: true}, soon, Watching, true},
		"the branch is merged":              {Concluded, PollResult{Irrelevant: true}, soon, Concluded, false},
		"a fix has an early result":         {Concluded, finished, soon, Watching, true},
		"the user has fixed it":             {Concluded, PollResult{Seen: true, Finished: true, Settled: true}, soon, Concluded, false},
		"a rerun has begun":                 {Concluded, running, soon, Watching, true},
		"they still run after two hours":    {Watching, running, overdue, GivenUp, true},
		"the machine has slept":             {Watching, PollResult{}, 9 * time.Hour, Watching, true},
		"its network is not back yet":       {Watching, PollResult{Failures: 1}, 9 * time.Hour, Watching, true},
		"its network stays away":            {Watching, PollResult{Failures: lastPollAttempts}, 9 * time.Hour, GivenUp, true},
		"its last look finds a failure":     {Watching, PollResult{Seen: true, Finished: true, Red: true}, 9 * time.Hour, Concluded, true},
		"an outage within the two hours":    {Watching, PollResult{Failures: 50}, soon, Watching, true},
		"a rate limit after the two hours":  {Watching, PollResult{RateLimited: true}, overdue, GivenUp, true},
		"an outage after it has concluded":  {Concluded, PollResult{Failures: 50}, overdue, Concluded, true},
		"a later poll finds that it passed": {GivenUp, finished, 9 * time.Hour, Concluded, false},
	} {
		push := ClosedPush{PushedAt: pushTime, State: c.before}
		if got, kept := push.AfterPoll(c.result, pushTime+int64(c.after/time.Second)); got != c.want || kept != c.wantKept {
			t.Errorf("%s: %s and kept %t, want %s and %t", name, got, kept, c.want, c.wantKept)
		}
	}
}

// Rules: WATCH-14.1
func TestAClosedSessionLeavesItsRecentUnfinishedPushes(t *testing.T) {
	const hour, day = 3600, 24 * 3600
	earlier := ClosedPushes{}.With(pusherOf("first", Push{Upstream: branch(0), At: pushTime - hour}), pushTime)
	pushes := earlier.With(pusherOf("second",
		Push{Upstream: branch(0), At: pushTime},
		Push{Upstream: branch(1), At: pushTime - day},
		Push{Upstream: branch(2), At: pushTime - 8*day},
		Push{Upstream: branch(3), At: pushTime, Closed: true},
		Push{Upstream: branch(4), At: pushTime - 31*day},
	), pushTime)
	want := ClosedPushes{
		{Upstream: branch(0), PushedAt: pushTime, State: Watching, Agent: "second"},
		{Upstream: branch(1), PushedAt: pushTime - day, State: Concluded, Agent: "second"},
		{Upstream: branch(2), PushedAt: pushTime - 8*day, State: Concluded, Agent: "second"},
	}
	if !slices.Equal(pushes, want) {
		t.Errorf("got %v, want %v", pushes, want)
	}

	many := pusherOf("busy")
	for i := range 2 * maxClosedPushes {
		many.Pushes.Branches = append(many.Pushes.Branches, Push{Upstream: Upstream{Repo: "me/app", Branch: fmt.Sprint(i)}, At: pushTime + int64(i)})
	}
	if kept := pushes.With(many, pushTime); len(kept) != maxClosedPushes || kept[0].Branch != fmt.Sprint(2*maxClosedPushes-1) {
		t.Errorf("%d pushes are kept, beginning with %v", len(kept), kept[0])
	}
}

// Rules: SEE-4.9
func TestAClosedPushSaysWhenItsAgentLastWorkedOnItsBranch(t *testing.T) {
	var pushes ClosedPushes
	for _, c := range []struct {
		name           string
		session        *Session
		listensTo      Upstream
		workedAt, want int64
	}{
		{"the session that has pushed", pusherOf("first", Push{Upstream: branch(0), At: pushTime}), branch(1), pushTime + 1, pushTime + 1},
		{"its later work on another branch", pusherOf("first"), branch(1), pushTime + 2, pushTime + 1},
		{"another agent's work on the branch", pusherOf("second"), branch(0), pushTime + 3, pushTime + 1},
		{"its later work on the branch", pusherOf("first"), branch(0), pushTime + 4, pushTime + 4},
		{"a session of it that has not worked", pusherOf("first"), branch(0), 0, pushTime + 4},
	} {
		c.session.Upstream, c.session.WorkedAt = c.listensTo, time.Unix(c.workedAt, 0).UnixMicro()
		if pushes = pushes.With(c.session, pushTime+60); pushes[0].WorkedAt != c.want {
			t.Errorf("%s: got %d, want %d", c.name, pushes[0].WorkedAt, c.want)
		}
	}
}

// Rules: SEE-4.1
func TestEachBranchIsAssignedToOneSession(t *testing.T) {
	pusher, visitor := pusherOf("pusher", Push{Upstream: branch(0), At: pushTime}), pusherOf("visitor")
	pusher.Upstream, visitor.Upstream = branch(1), branch(0)
	closed := ClosedPushes{}.With(pusherOf("closed", Push{Upstream: branch(1), At: pushTime}, Push{Upstream: branch(2), At: pushTime}), pushTime)

	var got []string
	for _, a := range (&KnownSessions{Open: []*Session{visitor, pusher}}).Assignments(closed, pushTime) {
		got = append(got, a.Branch+" "+a.Agent())
	}
	want := []string{branch(1).Branch + " pusher", branch(0).Branch + " pusher", branch(2).Branch + " closed"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Rules: WATCH-14.7
func TestASessionStaysClosingWhileItsPushesAreUnknown(t *testing.T) {
	closedAt := time.Unix(pushTime, 0)
	for name, c := range map[string]struct {
		searchFailed bool
		candidates   int
		after        time.Duration
		want         bool
	}{
		"searched":                       {},
		"the search has failed":          {searchFailed: true, after: MaxWatchAfterPush - time.Second, want: true},
		"the search has failed for long": {searchFailed: true, after: MaxWatchAfterPush},
		"not confirmed":                  {candidates: 1, after: time.Hour, want: true},
		"not confirmed after a sleep":    {candidates: 1, after: 8 * time.Hour, want: true},
	} {
		s := &Session{WorkedAt: closedAt.UnixMicro(), Pushes: Pushes{Candidates: make([]Candidate, c.candidates)}}
		if got := s.StaysClosing(c.searchFailed, closedAt.Add(c.after)); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

// Rules: WATCH-14.7
func TestOnlyAnotherSessionOfItsConversationResumesAClosingSession(t *testing.T) {
	closing := Session{Key: "codex-1", Host: "codex", Conversation: "one"}
	for name, c := range map[string]struct {
		open Session
		want bool
	}{
		"its conversation":     {Session{Key: "codex-2", Host: "codex", Conversation: "one"}, true},
		"another conversation": {Session{Key: "codex-2", Host: "codex", Conversation: "two"}, false},
		"another host":         {Session{Key: "pi-2", Host: "pi", Conversation: "one"}, false},
		"itself":               {closing, false},
	} {
		if got := closing.IsResumedBy([]*Session{&c.open}); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

// Rules: WATCH-14.7, WATCH-14.2
func TestAnOldPushThatIsFoundAfterItsSessionWasClosedGetsAPoll(t *testing.T) {
	const night = 8 * 3600
	pushes := ClosedPushes{}.WithLast(pusherOf("first"), []Push{{Upstream: branch(0), At: pushTime - night}}, pushTime)
	want := ClosedPushes{{Upstream: branch(0), PushedAt: pushTime - night, State: Watching, Agent: "first"}}
	if !slices.Equal(pushes, want) {
		t.Errorf("got %v, want %v", pushes, want)
	}
}

func TestEachKindOfClosedPushIsRecentToItsLastSecond(t *testing.T) {
	for name, c := range map[string]struct {
		push ClosedPush
		stay time.Duration
	}{
		"polled":            {ClosedPush{PushedAt: pushTime, PolledAt: pushTime}, Week},
		"merged":            {ClosedPush{MergedAt: pushTime, PolledAt: pushTime}, Week},
		"open pull request": {ClosedPush{PolledAt: pushTime, HasOpenPull: true}, 2 * Week},
		"never polled":      {ClosedPush{PushedAt: pushTime}, RetentionPeriod},
	} {
		pushes, last := ClosedPushes{c.push}, pushTime+int64(c.stay/time.Second)
		if before, after := len(pushes.Recent(last)), len(pushes.Recent(last+1)); before != 1 || after != 0 {
			t.Errorf("%s: %d are recent after %v, and %d a second later", name, before, c.stay, after)
		}
	}
}
