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
	trial := *s // without the lock, as mostly nothing changes
	trial.Pushes = s.Pushes.Clone()
	if bound, err := r.readNews(ctx, in, &trial); err != nil || bound && trial.Pushes.Equal(s.Pushes) {
		return err
	}
	return r.Update(ctx, in, s, func(ctx context.Context, _ *rules.Desk, s *rules.Session) error {
		_, err := r.readNews(ctx, in, s)
		return err
	})
}

// readNews brings the pushes of a session up to date. Bound is false if one lacks its routes.
func (r *Reconciler) readNews(ctx context.Context, in *app.Inbox, s *rules.Session) (bound bool, err error) {
	now, err := in.Now(ctx)
	if bound = true; err != nil {
		return bound, err
	}
	s.Pushes.Read(func(branch rules.Upstream) bool {
		var routes []string
		for _, recipe := range s.Recipes {
			routes = append(routes, rules.Route{Recipe: recipe, Upstream: branch}.Name(r.Records.User()))
		}
		bound = bound && slices.Contains(s.Routes, routes[0])
		return hasNews(ctx, in, s, routes)
	}, now)
	var queues []string
	for _, recipe := range s.Recipes {
		queues = append(queues, recipes.QueueOf(recipe))
	}
	since := s.Pushes.Since
	for _, queue := range slices.Compact(queues) {
		err = errors.Join(err, in.List(ctx, app.List{Queue: queue, Since: since, Limit: -1}, func(v app.ItemView) error {
			s.Pushes.See(v.Item, now)
			return nil
		}))
	}
	return bound, err
}

// hasNews is false only if a session is bound to some routes, and has read them all.
func hasNews(ctx context.Context, in *app.Inbox, s *rules.Session, routes []string) bool {
	found := map[string]bool{}
	watcher, err := in.Watch(app.Pull{Due: true, Subscriber: s.Name, ItemsOnly: true, Wants: func(sub inbox.Subscription) bool {
		found[sub.Name] = true
		return slices.Contains(routes, sub.Name)
	}})
	if err != nil {
		return true
	}
	pending, err := watcher.Look(ctx)
	return err != nil || pending.Items > 0 || pending.Partial || !found[routes[0]]
}
