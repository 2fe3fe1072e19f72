package session

// Moment is the time of an entry in git's logs, in Unix microseconds. Git writes whole seconds, so
// a moment is a range. The zero value stands for an event that did not happen.
type Moment struct{ Earliest, Latest int64 }

// within reports whether the moment overlaps a range of time. The zero value overlaps none.
func (m Moment) within(from, until int64) bool {
	return m != Moment{} && m.Latest >= from && m.Earliest <= until
}

// Sighting is what the log of one worktree says about a commit.
type Sighting struct {
	Made   Moment // when the commit was created in the worktree
	Had    bool   // the commit was checked out there at some time
	IsHead bool   // the commit is checked out there now
}

// These bits are the clues that a session has made a push, from the weakest to the strongest. Sets
// of clues are compared as integers, so each clue outweighs all weaker clues together.
const (
	pushedInItsTurn     = 1 << iota // the commit was checked out where the session was working
	pushedAfterItsCall              // soon after the session's git push, and from the same worktree
	pushedDuringItsCall             // while the session's git push was running
	madeInItsTurn                   // the commit was created where the session was working
)

// Evidence says how certain it is that a session has made a push. The zero value means that nothing
// suggests it.
type Evidence struct {
	Clues int64 // the bits of the clues; a higher value is stronger
	Turn  int64 // Unix microseconds at which the turn with these clues began; see also Work.BranchEvidence
}

// IsDirect reports whether a git push of the session was running at the time of the push. If not,
// somebody else may have made the push, although the session gets the branch's news.
func (e Evidence) IsDirect() bool { return e.Clues&pushedDuringItsCall != 0 }

// outweighs reports whether e is stronger evidence than other. With equal clues, the turn that
// began later wins. The earlier turn may only seem to have been running, because no hook runs when
// the user interrupts a turn.
func (e Evidence) outweighs(other Evidence) bool {
	return e.Clues > other.Clues || e.Clues == other.Clues && e.Turn > other.Turn
}

// EvidenceFor compares a push with the work of a conversation (SES-9.8). sightings has an entry for
// each of the conversation's worktrees in the repository that logged the push.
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

// cluesFor returns the clues that one span gives for a push.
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
