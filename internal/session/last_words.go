package session

import (
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// updateLastWords stores the end of the agent's answer when a turn has ended, and removes it when the next
// one begins (SEE-6.1). The hooks in between touch no file.
func (r *Registry) updateLastWords(d *Delivery, s *Record, wasWorking bool) {
	if s.Key == "" || s.Headless || d.Input.Subagent {
		return
	}
	hasEnded, hasBegun := d.endsOwnTurn() && !s.Working, s.Working && !wasWorking
	switch {
	case hasEnded && !d.NoLastWords:
		r.Records.SetLastWords(s, humanize.Ending(d.Input.LastAnswer, rules.MaxLastWordsBytes))
	case hasEnded, hasBegun:
		r.Records.SetLastWords(s, "")
	}
}

// LastWords returns what each of the named agents last said, unless it is in a turn. Of the sessions that
// share a name, the one that spoke last counts. The words can hold secrets, so the caller must show them
// to nobody but the person (SEE-6.2).
func (r *Registry) LastWords(names []string) map[string]rules.LastWords {
	sessions := map[string][]*Record{}
	for _, s := range r.Records.Sessions() {
		sessions[s.Name] = append(sessions[s.Name], s)
	}
	latest := map[string]rules.LastWords{}
	for _, name := range names {
		for _, s := range sessions[name] {
			if words := r.lastWordsOfOpen(s); words.At.After(latest[name].At) {
				latest[name] = words
			}
		}
		if len(sessions[name]) > 0 {
			continue
		}
		if closed := r.Records.ClosedAs(name); closed != nil {
			latest[name] = r.Records.LastWords(closed)
		}
	}
	return latest
}

// lastWordsOfOpen returns the questions of a session's dialog, or else the words that have ended its turn.
func (r *Registry) lastWordsOfOpen(s *Record) rules.LastWords {
	activity := r.traces.Activity(s)
	if !activity.InTurn {
		return r.Records.LastWords(s)
	}
	questions := r.traces.PendingCall(s, activity.Dialog).Questions
	if questions == "" {
		return rules.LastWords{}
	}
	return rules.LastWords{Text: humanize.Ending(questions, rules.MaxLastWordsBytes), At: r.traces.DialogSince(s, activity.Dialog)}
}
