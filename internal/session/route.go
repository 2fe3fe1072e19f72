package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/recipes"
)

// moved reports whether the worktree of a session may be on another branch than its routes.
func (s *Record) moved() bool {
	return len(s.recipes) > 0 && (s.watched == nil || stampOf(s.watched) != s.stamp)
}

// route subscribes a session to the news of the branch that its worktree is on (SES-9).
func (r *Registry) route(ctx context.Context, in *app.Inbox, s *Record, names []string) error {
	watched := gitFiles(s.folder, r.home)
	stamp := stampOf(watched) // before git reads them, so that a change meanwhile is noticed
	routes, err := r.routesOf(ctx, s.folder, names)
	if err != nil {
		return err
	}
	return r.update(ctx, s, func(ctx context.Context, s *Record) error {
		s.recipes, s.watched, s.stamp, s.routes = names, watched, stamp, nil
		for _, route := range routes {
			s.routes = append(s.routes, route.Name)
		}
		return in.OpenSession(ctx, s.Name, routes)
	})
}

// routesOf returns none for a folder that is on no branch of a repository on a server.
func (r *Registry) routesOf(ctx context.Context, folder string, names []string) (routes []inbox.Subscription, err error) {
	if len(names) == 0 {
		return nil, nil
	}
	repository, branch, err := PushTarget(ctx, folder)
	if err != nil || ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	user, err := r.user()
	for _, name := range names {
		if recipe, ok := recipes.Find(name); ok && recipe.HasBranch() {
			rules := inbox.DefaultRules(recipe.Queue)
			rules.Filter, rules.Template = recipe.Branch(repository, branch).Filter, recipe.TextFor(false)
			routes = append(routes, inbox.Route(user, name, repository, branch, rules))
		}
	}
	return routes, err
}

// leads reports whether a session has worked last among those on a route.
func (r *Registry) leads(s *Record, route string) bool {
	for _, other := range r.records(openFolder) {
		if other.key == s.key {
			break
		}
		onRoute := slices.Contains(other.routes, route) && !other.moved()
		follows := other.folder == s.folder && slices.Equal(other.recipes, s.recipes) // at its next hook
		if (onRoute || follows) && r.alive(other) {
			return false
		}
	}
	return true
}

// here reports whether a subscription is for the worktree of a hook's session (SES-10).
func (h *Hook) here(s *Record, sub inbox.Subscription) bool {
	worktree := recipes.WorktreeOf(sub.Rules.Filter)
	if worktree != "" && s.folder == "" {
		s.folder = h.folder()
	}
	return worktree == "" || worktree == s.folder || h.Input.Folder != "" && worktree == Worktree(h.Input.Folder)
}
