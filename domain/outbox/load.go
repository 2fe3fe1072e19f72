package outbox

import "maps"

// lanesPerWorker is how many lanes each of Config.Workers adds to a worker's ceiling.
const lanesPerWorker = 8

// Load counts the lanes that a worker is serving: in total, by workspace and by route.
type Load struct {
	ceiling, total     int
	workspaces, routes map[string]int
}

// NewLoad returns the load of an idle worker with the given Config.Workers setting.
func NewLoad(workers int) *Load {
	return &Load{ceiling: max(MaxInFlight, lanesPerWorker*workers), workspaces: map[string]int{}, routes: map[string]int{}}
}

// Ceiling returns the maximum number of lanes that the worker serves concurrently, including slow ones (OUT-3.2).
func (l *Load) Ceiling() int { return l.ceiling }

// Free returns how many more lanes the worker can serve before it reaches the ceiling.
func (l *Load) Free() int { return l.ceiling - l.total }

// Admits reports whether the worker may take another lane for the given workspace and route. Each of the two must be
// using fewer than three times the number of free lanes, so a receiver that hangs can occupy at most three quarters of
// the ceiling (OUT-3.6). The limit does not apply to an empty route.
func (l *Load) Admits(workspace, route string) bool {
	limit := 3 * l.Free()
	return l.workspaces[workspace] < limit && (route == "" || l.routes[route] < limit)
}

// Add adds n lanes for the given workspace and route. A negative n removes lanes.
func (l *Load) Add(workspace, route string, n int) {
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
func (l *Load) Clone() *Load {
	return &Load{l.ceiling, l.total, maps.Clone(l.workspaces), maps.Clone(l.routes)}
}
