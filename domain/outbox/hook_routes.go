package outbox

import (
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	// HookRouteLife is how long a route stays in [HookRoutes] after its worker last ran.
	HookRouteLife = 7 * 24 * time.Hour

	hookRouteRenewal = time.Hour // how often a running worker stores its routes again
)

// HookRoutes holds the routes of the workers that have a delivered hook. In the workspaces that these routes match, a
// worker without such a hook leaves the hook for one of them to run (OUT-7.11). Each key is a workspace pattern, and
// its value is the Unix time at which the route expires.
type HookRoutes map[string]int64

// Match reports whether the workspace is served by a worker that has a delivered hook.
func (h HookRoutes) Match(workspace string, now time.Time) bool {
	for pattern, expiry := range h {
		if expiry > now.Unix() && MatchesWorkspace(pattern, workspace) {
			return true
		}
	}
	return false
}

// Cover reports whether every workspace that matches pattern is known to be served by a worker that has a delivered
// hook.
func (h HookRoutes) Cover(pattern string, now time.Time) bool {
	isLive := func(pattern string) bool { return h[pattern] > now.Unix() }
	isOneName := pattern != "" && WorkspacePrefix(pattern) == pattern
	return isLive("") || isLive("*") || isLive(pattern) || isOneName && h.Match(pattern, now)
}

// NeedRenewal reports whether a worker with these patterns should store them again. It also returns true if an expiry
// time is too far in the future, which means that it was stored while the clock was wrong.
func (h HookRoutes) NeedRenewal(patterns []string, now time.Time) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		return now.Add(HookRouteLife).Sub(time.Unix(h[pattern], 0)).Abs() >= hookRouteRenewal
	})
}

// Renew returns a copy of h in which each of the patterns has a full lifetime and expired routes are removed.
func (h HookRoutes) Renew(patterns []string, now time.Time) HookRoutes {
	next := HookRoutes{}
	maps.Copy(next, h)
	maps.DeleteFunc(next, func(_ string, expiry int64) bool { return expiry <= now.Unix() })
	for _, pattern := range patterns {
		next[pattern] = now.Add(HookRouteLife).Unix()
	}
	return next
}

// MatchesWorkspace reports whether a route's glob pattern matches a workspace. An empty pattern matches every
// workspace. Unlike in path.Match, a slash has no special meaning.
func MatchesWorkspace(pattern, workspace string) bool {
	if pattern == "" {
		return true
	}
	hideSlashes := func(text string) string { return strings.ReplaceAll(text, "/", "\x00") }
	ok, err := path.Match(hideSlashes(pattern), hideSlashes(workspace))
	return ok && err == nil
}

// WorkspacePrefix returns the prefix shared by every workspace that matches a route's glob pattern.
func WorkspacePrefix(pattern string) string {
	if end := strings.IndexAny(pattern, `*?[\`); end >= 0 {
		return pattern[:end]
	}
	return pattern
}
