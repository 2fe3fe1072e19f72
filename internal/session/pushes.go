package session

import (
	"context"
	"errors"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// How long before its hook a push may have run. Calls run side by side, and a subagent's hooks
// leave no time in the record.
const (
	pushAge         = 2 * time.Minute
	subagentPushAge = 30 * time.Minute
)

// Pushes reports whether a line for the shell has a push.
func Pushes(line string) bool { return len(rules.PushCommands(line)) > 0 }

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

// pushed gives a session the branches that the commands before a hook have pushed (SES-9).
func (r *Registry) pushed(ctx context.Context, in *app.Inbox, h *Hook, s *Record) error {
	unnamed := s.Name == "" && s.Script && len(h.Recipes) > 0
	if len(h.Input.Pushing) == 0 || len(s.Recipes) == 0 && !unnamed {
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

func (r *Registry) findPushes(ctx context.Context, h *Hook, s *Record) (all []rules.Push, err error) {
	ctx, cancel := git.HalfTime(ctx)
	defer cancel()
	age := subagentPushAge
	if s.Worked != 0 && !h.Input.Subagent {
		age = max(pushAge, time.Since(time.UnixMicro(s.Worked)))
	}
	for _, line := range h.Input.Pushing {
		for _, command := range rules.PushCommands(line) {
			if worktree := git.Find(command.Folder, r.Home, h.Input.Folder, s.Folder); worktree != "" {
				pushes, failed := git.Pushes(ctx, worktree, command, time.Now().Add(-age))
				all, err = append(all, pushes...), errors.Join(err, failed)
			}
		}
	}
	return all, err
}
