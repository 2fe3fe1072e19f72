package outbox

import "maps"

// Load counts the lanes that a worker works on: all of them, and those of each
// workspace and route. The zero value counts none.
type Load struct {
	total              int
	workspaces, routes map[string]int
}

// Admits reports whether the worker may take another lane (OUT-3). There are
// MaxInFlight slots. A workspace or a route may use fewer than three times as many as
// are free. So if its receiver hangs, it uses 192 of 256 slots, and others still find
// one. An empty route has no limit.
func (l *Load) Admits(workspace, route string) bool {
	limit := 3 * (MaxInFlight - l.total)
	return l.workspaces[workspace] < limit && (route == "" || l.routes[route] < limit)
}

// Add counts n more lanes. N can be negative.
func (l *Load) Add(workspace, route string, n int) {
	if l.workspaces == nil {
		l.workspaces, l.routes = map[string]int{}, map[string]int{}
	}
	l.total += n
	addCount(l.workspaces, workspace, n)
	addCount(l.routes, route, n)
}

func addCount(counts map[string]int, key string, n int) {
	if counts[key] += n; counts[key] == 0 {
		delete(counts, key)
	}
}

// Clone returns an independent copy.
func (l *Load) Clone() Load {
	return Load{l.total, maps.Clone(l.workspaces), maps.Clone(l.routes)}
}
