package waiting

import (
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
)

const (
	// Rest is how long an agent must have rested before the user is notified that it is their turn. A user
	// who sits at its terminal answers sooner.
	Rest = 45 * time.Second
	// Patience replaces Rest while something is still to come that would put the agent back to work.
	Patience = 10 * time.Minute
)

// HasRested reports whether an agent that has been idle for some time has come to rest (SEE-4.16).
func HasRested(idle time.Duration, mayBeWoken bool) bool {
	if mayBeWoken {
		return idle >= Patience
	}
	return idle >= Rest
}

// hasRested reports whether the agent has come to rest after something that has waited since a time.
func (f Facts) hasRested(since int64) bool {
	own := f.Session
	mayBeWoken := !own.IsClosed && !own.CannotWake && (own.MayGoOn || f.IsRunning())
	return !own.IsBusy && !own.AwaitsReminder && HasRested(f.Now.Sub(time.Unix(max(since, own.ActiveAt, own.RecalledAt), 0)), mayBeWoken)
}

// isLeftAlone reports whether the agent will not deal with something that has waited since a time.
func (f Facts) isLeftAlone(since int64) bool { return f.Session.IsClosed || f.hasRested(since) }

// isUnderWay returns Wait.IsUnderWay. What tundish has not seen, or the server is about to do, counts only
// for a few minutes, so that it silences no stop for good.
func (f Facts) isUnderWay(w Wait) bool {
	isKnown := f.Now.Sub(time.Unix(f.KnownAt, 0)) < Patience
	switch {
	case w.Reason == Working:
		return f.worker() == f.Session.Name
	case w.For == Agent:
		return true
	case f.Session.PushedAt == 0, f.IsStuck:
		return false
	case w.Reason == Running, w.Reason == Queued:
		return isKnown
	}
	isRecent := f.Now.Unix()-max(w.Since, f.Session.PushedAt) < polls.StartSeconds
	return isRecent && (w.For == Unknown || w.Reason == AutoMerge)
}
