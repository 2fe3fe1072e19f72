package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// How far from its hook a push may be. Calls run side by side. A subagent's hooks leave no time in
// the record, and a command in the background has only begun.
const (
	nearPush = 2 * time.Minute
	farPush  = 30 * time.Minute
)

// Pushed gives the branches that a subagent has just pushed to its parent's session.
func (r *Registry) Pushed(ctx context.Context, in *app.Inbox, h *Hook) error {
	s := r.Records.ByID(h.Host.Name, h.Input.Session)
	if s == nil || !r.continues(h, s) {
		s = r.describe(h)
	}
	err := r.pushed(ctx, in, h, s)
	r.StartPoller(ctx, h.Poll, s)
	return err
}

// followPushes records a hook's pushes, and binds those with news. It leaves time for the pull. The
// poller binds too, so beside it a hook only lets go of what was read, unless that takes round trips.
func (r *Registry) followPushes(ctx context.Context, in *app.Inbox, h *Hook, s *Record) error {
	if len(h.Input.Pushing)+len(s.Pending.Lines) == 0 && !s.HasPushes {
		return nil
	}
	ctx, cancel := git.HalfTime(ctx)
	defer cancel()
	err := r.pushed(ctx, in, h, s)
	if h.Poll != nil && len(s.Recipes) == 1 && s.Polled() && (r.Server || !s.HasPushNews) && r.Poller() != 0 {
		return err
	}
	s.Pushes = r.Records.Pushes(s)
	return errors.Join(err, r.Follow(ctx, in, s))
}

// pushed gives a session the branches that the commands before a hook have pushed (SES-9).
func (r *Registry) pushed(ctx context.Context, in *app.Inbox, h *Hook, s *Record) error {
	unnamed := s.Name == "" && s.Script && len(h.Recipes) > 0
	if len(h.Input.Pushing)+len(s.Pending.Lines) == 0 || len(s.Recipes) == 0 && !unnamed {
		return nil
	}
	pushes, err := r.findPushes(ctx, h, s)
	if len(pushes) == 0 {
		return err
	}
	record := func(ctx context.Context, desk *rules.Desk, s *Record) error {
		now, err := in.Now(ctx)
		for _, push := range pushes {
			push.At = now
			desk.Pushed(s, push)
		}
		return err
	}
	if !unnamed {
		return errors.Join(err, r.Update(ctx, in, s, record))
	}
	return r.Records.Change(ctx, func(ctx context.Context) error { // for the name that its second prompt brings
		if past := r.Records.Past(s.Host, s.Conversation); past != nil {
			s = past
		}
		return errors.Join(err, record(ctx, &rules.Desk{Open: r.Living()}, s), r.Records.SavePast(s))
	})
}

// findPushes looks for the pushes of a hook's commands, and of one that was left in the background.
func (r *Registry) findPushes(ctx context.Context, h *Hook, s *Record) ([]rules.Push, error) {
	call, pending := rules.Call{Lines: h.Input.Pushing, Folder: h.Input.Folder, Since: max(time.Now().Add(-farPush).Unix(), s.Began)}, s.Pending
	if s.Worked != 0 && !h.Input.Subagent {
		call.Likely = time.UnixMicro(s.Worked).Unix()
		call.Since = max(min(call.Likely, time.Now().Add(-nearPush).Unix()), s.Began)
	}
	late, _ := git.Pushes(ctx, pending, r.Home, s.Folder, true) // after an error it stays pending
	pushes, err := git.Pushes(ctx, call, r.Home, s.Folder, false)
	switch {
	case h.Input.Background && slices.ContainsFunc(call.Lines, rules.HasPush):
		pending = rules.Call{Lines: call.Lines, Folder: call.Folder, Since: time.Now().Unix()}
	case pending.Lines != nil && (len(late) > 0 || time.Since(time.Unix(pending.Since, 0)) > farPush):
		pending = rules.Call{}
	default:
		return pushes, err
	}
	return append(late, pushes...), errors.Join(err, r.Edit(ctx, s, func(s *Record) error { s.Pending = pending; return nil }))
}
