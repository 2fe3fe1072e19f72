package outbox

import (
	"fmt"
	"testing"
)

// Rules: OUT-3.2, OUT-3.6
func TestWorkersRaiseTheCeilingAndEachShareOfIt(t *testing.T) {
	for workers, ceiling := range map[int]int{1: 256, 32: 256, 33: 264, 256: 2048} {
		idle := NewLoad(workers)
		fill := func(workspaces int, route string) (taken int) {
			for l := idle.Clone(); l.Admits(fmt.Sprint(taken%workspaces), route); taken++ {
				l.Add(fmt.Sprint(taken%workspaces), route, 1)
			}
			return taken
		}
		ofWorkspace, ofRoute, ofAll := fill(1, ""), fill(ceiling, "route"), fill(ceiling, "")
		if ofWorkspace != ceiling*3/4 || ofRoute != ceiling*3/4 || ofAll != ceiling || idle.Ceiling() != ceiling {
			t.Errorf("with %d workers, a workspace gets %d lanes, a route %d, and all get %d of %d", workers, ofWorkspace, ofRoute, ofAll, idle.Ceiling())
		}
	}
}
