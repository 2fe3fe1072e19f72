package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/lib/deadline"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/pushes"
	"github.com/tundish-go/tundish/cmd/internal/session/workers"
)

// RecordSubagentWork records the work of a subagent as that of its parent's session. A subagent
// gets no mail, so the inbox is opened only if it may have pushed, or the session holds a job.
func (r *Registry) RecordSubagentWork(ctx context.Context, h *Hook) error {
	s := r.Records.ByConversation(h.Host.Name, h.Input.Conversation)
	var trackErr error
	if s != nil && r.ownsConversation(h, s) {
		trackErr = r.Turns.TrackSubagents(ctx, h.ForTurns(), s)
		if r.Records.Worker(s).Holds(sessionjobs.InHand, sessionjobs.NeedsNudge, sessionjobs.WasNudged) {
			trackErr = errors.Join(trackErr, h.Inbox(ctx, func(in *app.Internal) error {
				_, err := workers.Review(ctx, in, r.Records, s, sessionjobs.AtWork)
				return err
			}))
		}
	} else if len(h.Recipes) > 0 {
		s = r.observeSession(h)
	}

	if len(h.Recipes) == 0 {
		return trackErr
	}
	call, err := r.recordWork(ctx, h, s, true)
	err = errors.Join(trackErr, err)
	if call == nil {
		return err
	}
	err = errors.Join(err, h.Inbox(ctx, func(in *app.Internal) error { return pushes.NewFinder(r.Reconciler).AfterCall(ctx, in, s, *call) }))

	if s.Polled() {
		(&Keeper{Launch: h.Launch, registry: r}).tendPoller(ctx, false)
	}
	return err
}

// recordWork appends the work since the previous hook to the conversation's journal (SES-9.8). If
// that work included a git push, it returns the call. Otherwise it returns nil.
func (r *Registry) recordWork(ctx context.Context, h *Hook, s *Record, turnContinues bool) (*pushes.Call, error) {
	awaitsName := s.Name == "" && s.Script && len(h.Recipes) > 0 // a script gets its name with its second prompt
	if len(s.Recipes) == 0 && !awaitsName {
		return nil, nil
	}
	starts := h.Input.Event != "" && h.Input.Event == h.Host.Sessions.StartEvent
	step := rules.Step{
		Now: time.Now().UnixMicro(), Worktree: s.Folder, Subagent: h.Input.Subagent,
		Beginning: starts || h.Input.IsPrompt() && turnContinues, TurnContinues: turnContinues && !starts,
	}
	if folder := h.Input.Folder; folder != "" && folder != s.Folder {
		step.Worktree = git.Worktree(folder)
	}

	call := pushes.Call{}
	for _, line := range h.Input.GitCommands {
		call.Words = append(call.Words, rules.Words(line)...)
		call.Pushes = append(call.Pushes, rules.PushOperands(line)...)
	}
	step.NamedWorktrees, step.MayPush = git.WorktreesIn(call.Words, r.Home, h.Input.Folder, s.Folder), len(call.Pushes) > 0
	if step.MayPush {
		if _, exists := git.RepositoryOf(step.Worktree); !exists { // the command may have removed it
			step.Worktree = s.Folder
		}
	}

	spans := s.SpansOf(step)
	work := rules.Work{Spans: spans}
	if len(h.Input.GitCommands) > 0 {
		for _, worktree := range work.Worktrees() {
			work.Commits = append(work.Commits, git.HistoryOf(worktree).LastCommits(work)...)
		}
	}
	err := r.Records.AddWork(ctx, s, work)
	if !step.MayPush || awaitsName {
		return nil, err
	}
	call.Spans = slices.DeleteFunc(spans, func(span rules.Span) bool { return !span.MayPush })
	return &call, err
}

// followPushes records where the session has worked since the previous hook, finds its pushes, and
// subscribes it to the pushed branches that have news. It uses at most half of the hook's remaining
// time. If the poller runs, followPushes leaves to it whatever can wait for its next round.
func (c *hookCall) followPushes(ctx context.Context) error {
	r, in, s := c.registry, c.inbox, c.session
	if len(s.Recipes) == 0 {
		return nil
	}
	ctx, cancel := deadline.Half(ctx)
	defer cancel()
	call, err := r.recordWork(ctx, &c.Hook, s, !c.Event.Continues)
	betweenTurns := c.Input.IsPrompt() || c.Event.Continues
	if call == nil && !betweenTurns && !s.HasPushes {
		return err
	}

	polled := c.Launch.Program != "" && s.Polled() && r.PollerPID() != 0
	if call != nil {
		err = errors.Join(err, pushes.NewFinder(r.Reconciler).AfterCall(ctx, in, s, *call))
	} else if betweenTurns {
		pollerSearches := polled && r.PollerSearchesFor(s)
		if !pollerSearches {
			err = errors.Join(err, pushes.NewFinder(r.Reconciler).FindPushes(ctx, in, s))
		}
	}

	// The hook itself unsubscribes from the branches whose news was read. If the database is on a
	// server, that takes round trips, so it is left to the poller.
	hookUnbinds := s.HasPushNews && !r.Server
	pollerBinds := polled && len(s.Recipes) == 1 && !hookUnbinds
	if !s.HasPushes || pollerBinds {
		return err
	}
	s.Pushes = r.Records.Pushes(s)
	return errors.Join(err, r.Follow(ctx, in, s))
}

// PushFinder returns the function that the poller calls at the start of each round. That function
// assigns new pushes to the open and the closing sessions, and asks the servers about their
// candidates, the pushes that are not confirmed yet. Whatever fails is tried again in the next round.
func (r *Registry) PushFinder(in *app.Internal) func(context.Context, pushes.QueryHead) {
	finder := pushes.NewFinder(r.Reconciler)
	return func(ctx context.Context, ask pushes.QueryHead) {
		// A session whose host has just ended is included, because it may have the strongest evidence.
		open := pushes.InThisContainer(r.Records.Sessions())
		r.NoteUnreadable(finder.Unreadable(open))
		_ = finder.FindPushes(ctx, in, open...)
		_ = finder.Confirm(ctx, in, ask, r.Living()...)
		_ = finder.FindLastPushes(ctx, in, ask)
	}
}

// FindPushes assigns to the open sessions the pushes that git has logged since the last search. It asks
// no server. Whatever fails is left to the poller's next round.
func (r *Registry) FindPushes(ctx context.Context, in *app.Internal) {
	_ = pushes.NewFinder(r.Reconciler).FindPushes(ctx, in, pushes.InThisContainer(r.Records.Sessions())...)
}

// searchEvery is how often a waiter searches for its session's pushes while no poller does so.
const searchEvery = 15 * time.Second

// findPushes finds the pushes that no hook has seen, such as those of the user.
func (w *Waiter) findPushes(ctx context.Context, in *app.Internal) {
	now := w.hook.Now()
	if len(w.session.Recipes) == 0 || now.Sub(w.lastPushSearch).Abs() < searchEvery {
		return
	}
	w.lastPushSearch = now
	if w.registry.PollerSearchesFor(w.session) {
		return
	}
	_ = pushes.NewFinder(w.registry.Reconciler).FindPushes(ctx, in, w.session) // on failure, the next search finds them
}
