package turns

import (
	"context"
	"slices"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
)

// TrackSubagents keeps the record's list of subagents up to date (SEE-5). Codex names a subagent's
// transcript in each of its hooks. Claude Code says at the end of a turn whether any go on, and then
// reports them in the session's own trace. A session without subagents touches no file here.
func (t Tracker) TrackSubagents(ctx context.Context, h Hook, s *rules.Session) error {
	var trace string
	switch {
	case s.Key == "" || h.Host.Sessions.Activity == nil:
		return nil
	case h.hasSubagentTrace(s):
		trace = h.Input.Transcript
	case h.endsOwnTurn() && h.Input.HasBackgroundAgents:
		trace = s.Trace
	case h.endsOwnTurn() && len(s.Subagents) > 0:
		return t.sessions.Edit(ctx, s, func(s *rules.Session) error { s.Subagents = t.busySubagents(h.Host, s, s.Trace); return nil })
	}

	// A subagent's next hook proves that its dialog is over, so an entry with a dialog is replaced too.
	if subagent := (rules.Subagent{Trace: trace}); trace != "" && !slices.Contains(s.Subagents, subagent) {
		return t.saveSubagent(ctx, h.Host, s, subagent)
	}
	return nil
}

// hasSubagentTrace reports whether the hook runs in a subagent whose own transcript shows what it is doing.
func (h Hook) hasSubagentTrace(s *rules.Session) bool {
	hasOwnTranscript := h.Input.Transcript != "" && h.Input.Transcript != s.Transcript
	return h.Input.Subagent && h.Host.Sessions.TracesSubagents && hasOwnTranscript
}

// saveSubagent adds or replaces a subagent in a session's record, and drops those that have ended.
func (t Tracker) saveSubagent(ctx context.Context, agentHost host.Host, s *rules.Session, subagent rules.Subagent) error {
	return t.sessions.Edit(ctx, s, func(s *rules.Session) error {
		s.Subagents = append(t.busySubagents(agentHost, s, subagent.Trace), subagent)
		return nil
	})
}

// busySubagents returns the subagents that are in a turn, except the one with a given trace.
func (t Tracker) busySubagents(agentHost host.Host, s *rules.Session, exceptTrace string) []rules.Subagent {
	return slices.DeleteFunc(slices.Clone(s.Subagents), func(subagent rules.Subagent) bool {
		return subagent.Trace == exceptTrace || !t.traces.SubagentActivity(agentHost, subagent).InTurn
	})
}

// LastHookAtWork returns when a session or one of its subagents last ran a hook, and whether their work
// goes on (WATCH-16.1).
func (t Tracker) LastHookAtWork(s *rules.Session) (at time.Time, isAtWork bool) {
	at, activity := time.UnixMicro(s.WorkedAt), t.traces.Activity(s)
	if !s.Working && !activity.HasBusySubagent {
		return at, false
	}
	// A subagent's hooks write only to the journal.
	for _, span := range t.sessions.Records.Work(s).Spans {
		if until := time.UnixMicro(span.Until); until.After(at) {
			at = until
		}
	}
	return at, true
}

// RecordDialog records that the host of a hook is about to ask its user for a permission (SEE-3).
func (t Tracker) RecordDialog(ctx context.Context, h Hook) error {
	s := t.sessions.Records.ByConversation(h.Host.Name, h.Input.Conversation)
	answersItself := h.Host.Sessions.AnswersItself
	if s == nil || answersItself != nil && answersItself(*h.Input) {
		return nil
	}
	if h.hasSubagentTrace(s) {
		return t.saveSubagent(ctx, h.Host, s, rules.Subagent{Trace: h.Input.Transcript, DialogAt: time.Now().UnixMicro()})
	}
	return t.sessions.Edit(ctx, s, func(s *rules.Session) error { s.DialogAt = time.Now().UnixMicro(); return nil })
}
