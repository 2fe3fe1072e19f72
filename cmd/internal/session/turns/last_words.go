package turns

import (
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// saveLastWords stores the end of the answer that ends a turn. An answer that only acknowledges a pass
// is not added to earlier words (SEE-6.1, SEE-6.4).
func (t Tracker) saveLastWords(h Hook, s *rules.Session, task stops.Task, end stops.End) {
	records := t.sessions.Records
	switch words := records.LastWords(s); {
	case s.Headless:
	case h.NoLastWords:
		records.SetLastWords(s, rules.LastWords{})
	case !task.OnlyAcknowledgesPass(end.LastHookAt) || words.Text == "":
		records.SetLastWords(s, words.Then(humanize.Ending(h.Input.LastAnswer, rules.MaxLastWordsBytes), task.Includes(end)))
	}
}

// LastWords returns what each of the named agents last said, unless it is in a turn. Of the sessions that
// share a name, the one that spoke last counts. The words can hold secrets, so the caller must show them
// to nobody but the person (SEE-6.2).
func (t Tracker) LastWords(names []string) map[string]rules.LastWords {
	sessions := map[string][]*rules.Session{}
	for _, s := range t.sessions.Records.Sessions() {
		sessions[s.Name] = append(sessions[s.Name], s)
	}

	latest := map[string]rules.LastWords{}
	for _, name := range names {
		for _, s := range sessions[name] {
			if words := t.lastWordsOfOpen(s); words.At.After(latest[name].At) {
				latest[name] = words
			}
		}
		if len(sessions[name]) > 0 {
			continue
		}
		if closed := t.sessions.Records.ClosedAs(name); closed != nil {
			latest[name] = t.sessions.Records.LastWords(closed)
		}
	}
	return latest
}

// lastWordsOfOpen returns the questions of a session's dialog, or else the words that have ended its turn.
func (t Tracker) lastWordsOfOpen(s *rules.Session) rules.LastWords {
	activity := t.traces.Activity(s)
	if !activity.InTurn {
		return t.sessions.Records.LastWords(s)
	}
	questions := t.traces.PendingCall(s, activity.Dialog).Questions
	if questions == "" {
		return rules.LastWords{}
	}
	return rules.LastWords{Text: humanize.Ending(questions, rules.MaxLastWordsBytes), At: t.traces.DialogSince(s, activity.Dialog)}
}
