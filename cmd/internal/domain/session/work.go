package session

import (
	"cmp"
	"slices"
	"time"
)

// Work records where and when a conversation has worked. Git's logs show which commits were made
// and pushed, but not by which session. Comparing the times in those logs with Work identifies the
// session (SES-9.8).
//
// All times in this file are Unix microseconds by this machine's clock, which git's logs use too.
type Work struct {
	Spans         []Span   // in the order in which they were added
	Commits       []Commit // its last commit on each branch
	SearchedUntil int64    // git's logs have been searched for pushes up to this time; 0 for never
	ReadAt        int64    // when the journal was read; 0 if that is unknown
}

// Span is a period in which a conversation has worked in one worktree.
type Span struct {
	Worktree      string
	From, Until   int64
	TurnContinues bool // the turn had not ended at Until, and no hook has run since
	MayPush       bool // the span is one call of git push
}

const (
	// longestCall is how long a turn is assumed to continue without a hook. No hook runs when the
	// user interrupts a turn.
	longestCall = int64(10 * time.Minute / time.Microsecond)
	// longestPush is how long a push in the background may take, including its pre-push hook.
	longestPush = int64(30 * time.Minute / time.Microsecond)
	// unannouncedTurn is how long a turn is assumed to have run if no hook reported its start.
	unannouncedTurn = int64(2 * time.Minute / time.Microsecond)

	maxSpans     = 200
	maxWorktrees = 32
)

// Step is what one hook knows about the work since the previous hook.
type Step struct {
	Now            int64
	Worktree       string   // the worktree in which the agent is now
	NamedWorktrees []string // the worktrees that the agent's commands name
	MayPush        bool     // one of its commands is a git push
	Beginning      bool     // a conversation or a turn begins, so nothing has been done yet
	TurnContinues  bool     // the turn goes on after the hook
	Subagent       bool     // the hook runs in a subagent, which may work while its parent is idle
}

// SpansOf returns the spans that a step of the session adds to its work.
func (s *Session) SpansOf(step Step) []Span {
	maxLength := longestPush
	switch {
	case step.Beginning:
		maxLength = 0
	case !s.Working && !step.Subagent:
		maxLength = unannouncedTurn
	}
	from := min(step.Now, max(step.Now-maxLength, s.WorkedAt, s.ShownAt))

	var spans []Span
	for i, worktree := range slices.Concat([]string{step.Worktree}, step.NamedWorktrees) {
		spans = append(spans, Span{Worktree: worktree, From: from, Until: step.Now, TurnContinues: step.TurnContinues && i == 0})
		if step.MayPush {
			spans = append(spans, Span{Worktree: worktree, From: from, Until: step.Now, MayPush: true})
		}
	}
	return spans
}

// Add adds a span. It ends the spans that were still continuing, and merges overlapping spans of
// the same worktree.
func (w *Work) Add(next Span) {
	for i := range w.Spans {
		if span := &w.Spans[i]; span.TurnContinues && span.Until < next.Until {
			span.Until, span.TurnContinues = min(next.Until, span.end()), false
		}
	}
	for i, span := range slices.Backward(w.Spans) {
		sameKind := span.Worktree == next.Worktree && !span.MayPush && !next.MayPush
		if sameKind && span.Until >= next.From && span.From <= next.Until {
			next.From, next.Until = min(span.From, next.From), max(span.Until, next.Until)
			w.Spans = slices.Delete(w.Spans, i, i+1)
			break
		}
	}
	w.Spans = append(w.Spans[max(0, len(w.Spans)-maxSpans+1):], next)
}

// end returns the last moment that counts as part of the span.
func (s Span) end() int64 {
	if s.TurnContinues {
		return s.Until + longestCall
	}
	return s.Until
}

// Worktrees returns the worktrees in which the conversation has worked, the latest first.
func (w *Work) Worktrees() (worktrees []string) {
	for _, span := range slices.Backward(w.Spans) {
		if len(worktrees) < maxWorktrees && !slices.Contains(worktrees, span.Worktree) {
			worktrees = append(worktrees, span.Worktree)
		}
	}
	return worktrees
}

// SearchFrom returns the time from which git's logs must be searched for pushes. That can be before
// SearchedUntil. A hook reports a span only when the span ends, so a search that ran during the
// span did not know of it, and must be repeated from the span's start.
func (w *Work) SearchFrom() int64 {
	from := w.SearchedUntil
	for _, span := range w.Spans {
		if span.Until >= w.SearchedUntil {
			from = min(cmp.Or(from, span.From), span.From)
		}
	}
	if w.isInFuture(from) {
		return w.ReadAt - longestPush
	}
	return from
}

// isInFuture reports whether a recorded time shows that the clock has been set back since.
func (w *Work) isInFuture(recorded int64) bool { return w.ReadAt != 0 && recorded > w.ReadAt }
