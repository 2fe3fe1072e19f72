package session

import (
	"fmt"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: SES-9.17
func TestACommitSpeaksForALaterPushOfItsBranch(t *testing.T) {
	type push struct {
		Commit
		readAt int64
	}
	own := Commit{Repository: "app", Branch: "fix", ID: "own", At: Moment{100, 100}}
	row := table.Of(t, push{own, 200}, func(p push) bool {
		work := Work{ReadAt: p.readAt}
		for _, c := range []Commit{own, {Repository: "web", Branch: "fix", At: own.At}, {Repository: "app", Branch: "docs", At: own.At}} {
			work.AddCommit(c)
		}
		return work.BranchEvidence(p.Repository, p.Branch, p.ID, p.At).Clues == madeInItsTurn
	})
	row("its push", true, nil)
	row("another repository", false, func(p *push) { p.Repository = "web" })
	row("another branch", false, func(p *push) { p.Branch = "docs" })
	row("a month later", false, func(p *push) { p.At.Latest += RetentionPeriod.Microseconds() + 1 })
	row("an earlier push", false, func(p *push) { p.At = Moment{50, 50} })
	row("the clock was set back", true, func(p *push) { p.At, p.readAt = Moment{50, 50}, 60 })
}

func TestAConversationWasInAWorktreeOnlyAfterItCameThere(t *testing.T) {
	work := Work{Spans: []Span{{Worktree: "app", From: 100, Until: 200}}}
	for at, want := range map[Moment]bool{{100, 110}: true, {90, 110}: false, {201, 210}: false} {
		if got := work.WasIn("app", at); got != want {
			t.Errorf("at %v: got %t", at, got)
		}
	}
}

func TestASpanGivesAClueOnlyForACommitThatItMadeBeforeThePush(t *testing.T) {
	type turn struct {
		Span
		made, pushed Moment
	}
	row := table.Of(t, turn{Span{From: 100, Until: 200}, Moment{150, 150}, Moment{300, 300}}, func(c turn) int64 { return c.cluesFor(c.pushed, Sighting{Made: c.made}) })
	row("made in it", madeInItsTurn, nil)
	row("pushed before it", 0, func(c *turn) { c.pushed = Moment{50, 50} })
	row("made elsewhere", 0, func(c *turn) { c.From, c.made = 0, Moment{} })
}

func TestAStepReachesBackAsFarAsItsTurnMayHaveRun(t *testing.T) {
	type hook struct {
		Step
		working bool
	}
	step := Step{Now: 2 * longestPush, Worktree: "app", NamedWorktrees: []string{"web"}, TurnContinues: true}
	row := table.Of(t, hook{Step: step}, func(h hook) int64 { return h.Now - (&Session{Working: h.working}).SpansOf(h.Step)[0].From })
	row("idle before", unannouncedTurn, nil)
	row("working", longestPush, func(h *hook) { h.working = true })
	row("a subagent", longestPush, func(h *hook) { h.Subagent = true })
	if spans := new(Session).SpansOf(step); !spans[0].TurnContinues || spans[1].TurnContinues {
		t.Errorf("the turn must go on only where the agent is: %+v", spans)
	}
}

func TestOnlyOverlappingSpansOfOneWorktreeAreMerged(t *testing.T) {
	type counts struct{ spans, worktrees int }
	row := table.Of(t, Span{Worktree: "app", From: 100, Until: 200}, func(s Span) counts {
		work := Work{Spans: []Span{s}}
		work.Add(Span{Worktree: "app", From: 150, Until: 250})
		return counts{len(work.Spans), len(work.Worktrees())}
	})
	row("overlapping", counts{1, 1}, nil)
	row("another worktree", counts{2, 2}, func(s *Span) { s.Worktree = "web" })
	row("a push", counts{2, 1}, func(s *Span) { s.MayPush = true })
	row("later", counts{2, 1}, func(s *Span) { s.From, s.Until = 300, 400 })
}

func TestOnlyTheLatestWorktreesAreSearched(t *testing.T) {
	var work Work
	for i := range maxWorktrees + 1 {
		work.Add(Span{Worktree: fmt.Sprint(i)})
	}
	if got := work.Worktrees(); len(got) != maxWorktrees || slices.Contains(got, "0") {
		t.Errorf("got %q", got)
	}
}
