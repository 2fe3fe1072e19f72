package session

import (
	"context"
	"slices"
	"time"

	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
)

// trackSubagents keeps the record's list of subagents up to date (SEE-5). Codex names a subagent's
// transcript in each of its hooks. Claude Code says at the end of a turn whether any go on, and then
// reports them in the session's own trace. A session without subagents touches no file here.
func (r *Registry) trackSubagents(ctx context.Context, h *Hook, s *Record, endsTurn bool) error {
	var trace string
	switch {
	case s.Key == "" || h.Host.Sessions.Activity == nil:
		return nil
	case h.hasSubagentTrace(s):
		trace = h.Input.Transcript
	case endsTurn && h.Input.HasBackgroundAgents:
		trace = s.Trace
	case endsTurn && len(s.Subagents) > 0:
		return r.Edit(ctx, s, func(s *Record) error { s.Subagents = r.busySubagents(h.Host, s, s.Trace); return nil })
	}

	// A subagent's next hook proves that its dialog is over, so an entry with a dialog is replaced too.
	if subagent := (rules.Subagent{Trace: trace}); trace != "" && !slices.Contains(s.Subagents, subagent) {
		return r.saveSubagent(ctx, h.Host, s, subagent)
	}
	return nil
}

// hasSubagentTrace reports whether the hook runs in a subagent whose own transcript shows what it is doing.
func (h *Hook) hasSubagentTrace(s *Record) bool {
	hasOwnTranscript := h.Input.Transcript != "" && h.Input.Transcript != s.Transcript
	return h.Input.Subagent && h.Host.Sessions.TracesSubagents && hasOwnTranscript
}

// saveSubagent adds or replaces a subagent in a session's record, and drops those that have ended.
func (r *Registry) saveSubagent(ctx context.Context, agentHost host.Host, s *Record, subagent rules.Subagent) error {
	return r.Edit(ctx, s, func(s *Record) error {
		s.Subagents = append(r.busySubagents(agentHost, s, subagent.Trace), subagent)
		return nil
	})
}

// busySubagents returns the subagents that are in a turn, except the one with a given trace.
func (r *Registry) busySubagents(agentHost host.Host, s *Record, exceptTrace string) []rules.Subagent {
	return slices.DeleteFunc(slices.Clone(s.Subagents), func(subagent rules.Subagent) bool {
		return subagent.Trace == exceptTrace || !r.traces.SubagentActivity(agentHost, subagent).InTurn
	})
}

// LastHookAtWork returns when a session or one of its subagents last ran a hook, and whether their work
// goes on (WATCH-16.1).
func (r *Registry) LastHookAtWork(s *Record) (at time.Time, isAtWork bool) {
	at, activity := time.UnixMicro(s.WorkedAt), r.traces.Activity(s)
	if !s.Working && !activity.HasBusySubagent {
		return at, false
	}
	// A subagent's hooks write only to the journal.
	for _, span := range r.Records.Work(s).Spans {
		if until := time.UnixMicro(span.Until); until.After(at) {
			at = until
		}
	}
	return at, true
}
