package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/recipes"
)

// gitRetry is the pause after git has failed or was too slow. Events wait meanwhile.
const gitRetry = 15 * time.Second

// moved reports whether the worktree of a session may be on another branch than its routes.
func (s *Record) moved() bool {
	return len(s.recipes) > 0 && (s.watched == nil || stampOf(s.watched) != s.stamp || s.retry != 0 && time.Now().Unix() >= int64(s.retry))
}

// route subscribes a session to the news of the branch that its worktree is on (SES-9).
func (r *Registry) route(ctx context.Context, in *app.Inbox, s *Record, names []string) error {
	watched := gitFiles(s.folder, r.home)
	stamp := stampOf(watched) // before git reads them, so that a change meanwhile is noticed
	upstream, routes, err := r.routesOf(ctx, s.folder, names)
	retry := 0
	if err != nil {
		retry = int(time.Now().Add(gitRetry).Unix())
	}
	return r.update(ctx, s, func(ctx context.Context, s *Record) error {
		joins := !s.polled() || s.upstream != upstream
		s.recipes, s.watched, s.stamp, s.retry, s.routes = names, watched, stamp, retry, nil
		s.upstream = upstream
		for _, route := range routes {
			s.routes = append(s.routes, route.Name)
		}
		err := in.OpenSession(ctx, s.Name, routes, r.routesBeside(s)...)
		if err == nil && joins {
			s.doubtOldFailures(ctx, in)
		}
		return err
	})
}

// routesBeside returns the routes of the other sessions that have the same role.
func (r *Registry) routesBeside(s *Record) (routes []string) {
	for _, other := range r.records(openFolder) {
		if other.Name == s.Name && other.key != s.key {
			routes = append(routes, other.routes...)
		}
	}
	return routes
}

// routed returns those of a hook's recipes whose news its session gets by branch. A role gets
// webhooks through its own subscriptions.
func (h *Hook) routed(s *Record) []string {
	switch {
	case s.named():
		return h.Recipes
	case s.key != "" && !s.headless && slices.Contains(h.Recipes, recipes.Watch):
		return []string{recipes.Watch}
	}
	return nil
}

// routesOf returns none for a folder that is on no branch of a repository on a server.
func (r *Registry) routesOf(ctx context.Context, folder string, names []string) (up Upstream, routes []inbox.Subscription, err error) {
	if len(names) == 0 {
		return up, nil, nil
	}
	if deadline, ok := ctx.Deadline(); ok { // leave time for the pull
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	up, err = UpstreamOf(ctx, folder)
	if errors.Is(err, errNoServer) || err != nil && checkedOut(folder) == "" {
		return up, nil, nil
	} else if err != nil {
		return up, nil, err
	}
	user, err := r.user()
	for _, name := range names {
		if recipe, ok := recipes.Find(name); ok && recipe.HasBranch() {
			rules := inbox.DefaultRules(recipe.Queue)
			rules.Filter, rules.Template = recipe.Branch(up.Repo, up.Branch).Filter, recipe.TextFor(false)
			routes = append(routes, inbox.Route(user, name, up.Repo, up.Branch, rules))
		}
	}
	return up, routes, err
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
	if s.doubts(sub) {
		return false
	}
	if sub.IsRoute() && !s.named() {
		return slices.Contains(s.routes, sub.Name)
	}
	worktree := recipes.WorktreeOf(sub.Rules.Filter)
	return worktree == "" || worktree == s.folder || worktree == h.folder() || h.Input.Folder != "" && worktree == Worktree(h.Input.Folder)
}
