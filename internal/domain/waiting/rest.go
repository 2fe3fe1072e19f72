package waiting

import (
	"time"

	"github.com/tundish-go/tundish/internal/domain/polls"
)

const (
	// Rest is how long an agent must have rested before the user is notified that it is their turn. A user
	// who sits at its terminal answers sooner.
	Rest = 45 * time.Second
	// Patience replaces Rest while something is still to come that would put the agent back to work.
	Patience = 10 * time.Minute
)

// hasRested reports whether the agent has come to rest after something that has waited since a time (SEE-4.16).
func (f Facts) hasRested(since int64) bool {
	own, needed := f.Session, Rest
	mayBeWoken := !own.IsClosed && !own.CannotWake
	if mayBeWoken && (own.ExpectsMail || f.IsRunning()) {
		needed = Patience
	}
	return !own.IsBusy && f.Now.Sub(time.Unix(max(since, own.ActiveAt), 0)) >= needed
}

// isLeftAlone reports whether the agent will not deal with something that has waited since a time.
func (f Facts) isLeftAlone(since int64) bool { return f.Session.IsClosed || f.hasRested(since) }

// isUnderWay returns Wait.IsUnderWay. What tundish has not seen, or the server is about to do, counts only
// for as long as a check may take to start, so that it silences no stop for good.
func (f Facts) isUnderWay(w Wait) bool {
	switch {
	case w.For == Agent:
		return true
	case f.Session.PushedAt == 0, !f.IsWatched, f.IsStuck:
		return false
	case w.Reason == Running, w.Reason == Queued:
		return true
	}
	isRecent := f.Now.Unix()-max(w.Since, f.Session.PushedAt) < polls.StartSeconds
	return isRecent && (w.For == Unknown || w.Reason == AutoMerge)
}
