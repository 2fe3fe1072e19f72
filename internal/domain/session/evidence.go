package session

// Moment is the time of an entry in git's logs, in Unix microseconds. Git writes whole seconds, so
// a moment is a range. The zero value stands for an event that did not happen.
type Moment struct{ Earliest, Latest int64 }

func (m Moment) within(from, until int64) bool {
	return m != Moment{} && m.Latest >= from && m.Earliest <= until
}

// Sighting is what the log of one worktree says about a commit.
type Sighting struct {
	Made   Moment // when the commit was created there
	Had    bool   // it has been checked out there
	IsHead bool   // it is checked out there now
}

// The signs that a push is the work of a session. Each outweighs all those before it together.
const (
	pushedInItsTurn     = 1 << iota // its commit was checked out where the session was working
	pushedAfterItsCall              // soon after a git push, and from the same worktree
	pushedDuringItsCall             // while a git push was running
	madeInItsTurn                   // its commit was created where the session was working
)

// Evidence says how sure it is that a push is the work of a session. The zero value means that
// nothing speaks for it.
type Evidence struct {
	Clues int64 // the sum of the signs; a higher one is stronger
	Turn  int64 // Unix microseconds at which the turn began that the signs come from
}

// IsDirect reports whether a git push of the session was running at the time of the push. Without that,
// the session gets the news of a branch that somebody else may have pushed.
func (e Evidence) IsDirect() bool { return e.Clues&pushedDuringItsCall != 0 }

// outweighs reports whether one session has a better right to a push than another. With the same
// signs the later turn wins, because the earlier one may have been interrupted without a hook.
func (e Evidence) outweighs(other Evidence) bool {
	return e.Clues > other.Clues || e.Clues == other.Clues && e.Turn > other.Turn
}

// EvidenceFor weighs a push against the work of a conversation (SES-9.8). sightings has an entry for
// each of its worktrees in the repository that has logged the push.
func (w *Work) EvidenceFor(pushed Moment, sightings map[string]Sighting) (e Evidence) {
	for _, span := range w.Spans {
		seen, sameRepository := sightings[span.Worktree]
		if clues := span.cluesFor(pushed, seen); sameRepository && clues != 0 {
			e.Clues |= clues
			if !span.MayPush {
				e.Turn = max(e.Turn, span.From)
			}
		}
	}
	return e
}

func (s Span) cluesFor(pushed Moment, seen Sighting) (clues int64) {
	during := pushed.within(s.From, s.end())
	switch {
	case s.MayPush && during:
		return pushedDuringItsCall
	case s.MayPush && seen.Had && pushed.within(s.Until, s.Until+longestPush):
		return pushedAfterItsCall
	case s.MayPush:
		return 0
	}
	if during && seen.IsHead {
		clues |= pushedInItsTurn
	}
	if seen.Made.within(s.From, s.end()) && pushed.Latest >= s.From { // a commit is older than its push
		clues |= madeInItsTurn
	}
	return clues
}
