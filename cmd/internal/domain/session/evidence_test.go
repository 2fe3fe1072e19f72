package session

import (
	"testing"
	"time"
)

// minute returns a moment some minutes into a day of work.
func minute(n int64) Moment {
	at := 1_800_000_000_000_000 + n*time.Minute.Microseconds()
	return Moment{at, at}
}

// Rules: SES-9.8
func TestEvidenceFollowsTurnsAndCalls(t *testing.T) {
	var work Work
	s := new(Session)
	for _, step := range []Step{
		{Now: minute(0).Latest, Worktree: "app", Beginning: true, TurnContinues: true},
		{Now: minute(5).Latest, Worktree: "app"},
		{Now: minute(20).Latest, Worktree: "tree", Beginning: true, TurnContinues: true},
		{Now: minute(22).Latest, Worktree: "tree", MayPush: true, TurnContinues: true}, // and then Esc
	} {
		for _, span := range s.SpansOf(step) {
			work.Add(span)
		}
		s.WorkedAt, s.Working = step.Now, step.TurnContinues
	}
	for name, c := range map[string]struct {
		worktree string
		seen     Sighting
		pushed   int64
		want     int64
	}{
		"made in a turn":            {"app", Sighting{Made: minute(3), Had: true}, 600, madeInItsTurn},
		"made between turns":        {"app", Sighting{Made: minute(10), Had: true}, 11, 0},
		"made where it was before":  {"app", Sighting{Made: minute(21), Had: true}, 23, 0},
		"made in the last call":     {"tree", Sighting{Made: minute(25), Had: true}, 600, madeInItsTurn},
		"made long after Esc":       {"tree", Sighting{Made: minute(40), Had: true}, 600, 0},
		"the user's, by a script":   {"app", Sighting{Had: true, IsHead: true}, 3, pushedInItsTurn},
		"another branch in a turn":  {"app", Sighting{Had: true}, 3, 0},
		"during a call":             {"tree", Sighting{}, 21, pushedDuringItsCall},
		"in the background":         {"tree", Sighting{Had: true}, 45, pushedAfterItsCall},
		"later from somewhere else": {"tree", Sighting{}, 45, 0},
		"in another repository":     {"blog", Sighting{Made: minute(21), Had: true}, 21, 0},
	} {
		if got := work.EvidenceFor(minute(c.pushed), map[string]Sighting{c.worktree: c.seen}); got.Clues != c.want {
			t.Errorf("%s: the signs are %04b, want %04b", name, got.Clues, c.want)
		}
	}
}

// Rules: SES-9.11
func TestALookGoesBackToTheSpansThatTheLastOneDidNotKnow(t *testing.T) {
	work := Work{Spans: []Span{{From: 10, Until: 20}, {From: 30, Until: 50}}}
	for lookedAt, want := range map[int64]int64{0: 10, 25: 25, 40: 30, 60: 60} {
		if work.SearchedUntil = lookedAt; work.SearchFrom() != want {
			t.Errorf("after a look at %d, the next begins at %d, want %d", lookedAt, work.SearchFrom(), want)
		}
	}
}

// Rules: WATCH-3.6
func TestOnlyAKnownHeadConfirmsACandidate(t *testing.T) {
	candidate := Candidate{Push: Push{Commit: "ours", Evidence: Evidence{Clues: madeInItsTurn}}}
	for name, c := range map[string]struct {
		answer  Confirmation
		age     time.Duration
		signs   int64 // of the push; 0 for none
		pending bool
	}{
		"its commit":        {answer: Confirmation{Answered: true, Head: "ours"}, signs: madeInItsTurn},
		"an earlier commit": {answer: Confirmation{Answered: true, Head: "old", KnownLocally: true}, signs: pushedInItsTurn},
		"no token is sent":  {answer: Confirmation{Unwatched: true}, signs: madeInItsTurn},
		"not there yet":     {answer: Confirmation{Answered: true}, pending: true},
		"refused":           {answer: Confirmation{Answered: true, Head: "theirs"}, age: time.Hour},
		"offline":           {age: time.Hour, pending: true},
		"offline for long":  {age: 48 * time.Hour},
	} {
		push, pending := c.answer.Resolve(candidate, int64(c.age.Seconds()))
		if pending != c.pending || (push == nil) != (c.signs == 0) || push != nil && push.Evidence.Clues != c.signs {
			t.Errorf("%s: got %v, and pending is %t", name, push, pending)
		}
	}
}
