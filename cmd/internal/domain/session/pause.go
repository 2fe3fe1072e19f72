package session

import (
	"slices"
	"time"
)

// Pause stops wake-ups for some time (WAKE-11).
type Pause struct {
	Agent string    `json:"agent,omitempty"` // the name or the role of the sessions; empty for all
	Until time.Time `json:"until"`
}

// Pauses is a list with at most one Pause for each agent, and at most one that applies to all
// agents.
type Pauses []Pause

// At returns the pauses that are still in effect at a time.
func (all Pauses) At(now time.Time) Pauses {
	return slices.DeleteFunc(slices.Clone(all), func(p Pause) bool { return !now.Before(p.Until) })
}

// With returns the list with pause added. If its Agent is paused already, only the pause that ends
// later remains, and kept is that pause.
func (all Pauses) With(pause Pause) (_ Pauses, kept Pause) {
	hasSameAgent := func(p Pause) bool { return p.Agent == pause.Agent }
	if i := slices.IndexFunc(all, hasSameAgent); i >= 0 && all[i].Until.After(pause.Until) {
		return all, all[i]
	}
	return append(slices.DeleteFunc(slices.Clone(all), hasSameAgent), pause), pause
}

// Without lifts the pause of an agent, or every pause if agent is empty.
func (all Pauses) Without(agent string) Pauses {
	return slices.DeleteFunc(slices.Clone(all), func(p Pause) bool { return agent == "" || p.Agent == agent })
}

// EndFor returns when the last pause of a session ends. It returns zero if the session is not paused.
func (all Pauses) EndFor(s *Session, now time.Time) (end time.Time) {
	for _, p := range all.At(now) {
		applies := p.Agent == "" || p.Agent == s.Name || p.Agent == s.Role
		if applies && p.Until.After(end) {
			end = p.Until
		}
	}
	return end
}
