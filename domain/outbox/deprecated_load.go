package outbox

import "maps"

// Load counts the lanes that a worker is serving: in total, by workspace and by route. The zero
// value is an idle worker.
//
// Workers no longer use it, because their limit grows with Config.Workers. It stays because it was released.
type Load struct {
	total              int
	workspaces, routes map[string]int
}

// Admits reports whether the worker may take another lane of a workspace and route (OUT-3). Each
// lane uses one of MaxInFlight slots. A workspace or route gets another slot only while it has
// fewer than three times the number of free slots. So a receiver that hangs gets at most 192 of the
// 256 slots, and the rest stay free for others. The limit by route does not apply if route is
// empty.
func (l *Load) Admits(workspace, route string) bool {
	limit := 3 * (MaxInFlight - l.total)
	return l.workspaces[workspace] < limit && (route == "" || l.routes[route] < limit)
}

// Add adds n lanes of a workspace and route. A negative n removes them.
func (l *Load) Add(workspace, route string, n int) {
	if l.workspaces == nil {
		l.workspaces, l.routes = map[string]int{}, map[string]int{}
	}
	l.total += n
	addCount(l.workspaces, workspace, n)
	addCount(l.routes, route, n)
}

func addCount(counts map[string]int, key string, n int) {
	counts[key] += n
	if counts[key] == 0 {
		delete(counts, key)
	}
}

// Clone returns an independent copy.
func (l *Load) Clone() Load {
	return Load{l.total, maps.Clone(l.workspaces), maps.Clone(l.routes)}
}
