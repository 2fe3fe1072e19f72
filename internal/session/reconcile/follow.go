package reconcile

import (
	"context"
	"errors"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/recipes"
)

// Follow binds a session to those of its pushed branches that have news, and lets go of the others.
func (r *Reconciler) Follow(ctx context.Context, in *app.Inbox, s *rules.Session) error {
	if len(s.Pushes.Branches) == 0 || len(s.Recipes) == 0 {
		return nil
	}
	before := s.Pushes
	next, bound, err := r.readNews(ctx, in, s)                    // without the lock, as mostly nothing changes
	if err != nil || bound && s.HasPushes && next.Equal(before) { // an earlier release drops HasPushes
		return err
	}
	return r.Update(ctx, in, s, func(ctx context.Context, _ *rules.Desk, s *rules.Session) (err error) {
		if !s.Pushes.Equal(before) {
			next, _, err = r.readNews(ctx, in, s)
		}
		s.Pushes = next
		return err
	})
}

// readNews returns the pushes of a session as they are now. Bound is false if one lacks its routes.
func (r *Reconciler) readNews(ctx context.Context, in *app.Inbox, s *rules.Session) (next rules.Pushes, bound bool, err error) {
	now, err := in.Now(ctx)
	if next, bound = s.Pushes.Clone(), true; err != nil {
		return next, bound, err
	}
	var read []rules.Upstream
	if next.HasUnread() {
		read, bound = r.readBranches(ctx, in, s)
	}
	next.Read(read, now)
	var queues []string
	for _, recipe := range s.Recipes {
		queues = append(queues, recipes.QueueOf(recipe))
	}
	since := next.Since
	for _, queue := range slices.Compact(queues) {
		err = errors.Join(err, in.List(ctx, app.List{Queue: queue, Since: since, Limit: -1}, func(v app.ItemView) error {
			next.See(v.Item, now)
			return nil
		}))
	}
	return next, bound, err
}

// readBranches returns the pushed branches that a session is bound to, if none of them has news.
func (r *Reconciler) readBranches(ctx context.Context, in *app.Inbox, s *rules.Session) (read []rules.Upstream, bound bool) {
	user, branches := r.Records.User(), map[string]rules.Upstream{}
	bound = true
	for _, push := range s.Pushes.Branches {
		for _, recipe := range s.Recipes {
			if push.Unread {
				route := rules.Route{Recipe: recipe, Upstream: push.Upstream}.Name(user)
				branches[route], bound = push.Upstream, bound && slices.Contains(s.Routes, route)
			}
		}
	}
	watcher, err := in.Watch(app.Pull{Due: true, Subscriber: s.Name, ItemsOnly: true, Wants: func(sub inbox.Subscription) bool {
		branch, wanted := branches[sub.Name]
		if wanted {
			read = append(read, branch)
		}
		return wanted
	}})
	if err != nil {
		return nil, bound
	}
	if pending, err := watcher.Look(ctx); err != nil || pending.Items > 0 || pending.Partial {
		return nil, bound
	}
	return read, bound
}
