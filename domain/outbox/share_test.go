package outbox

import (
	"fmt"
	"testing"
)

// A workspace that takes all slots that it can leaves some for others.
// Rules: OUT-3.6
func TestBusyWorkspaceLeavesSlotsForOthers(t *testing.T) {
	var l Load
	fill := func(workspace func(n int) string, route string) (taken int) {
		for ; l.Admits(workspace(taken), route); taken++ {
			l.Add(workspace(taken), route, 1)
		}
		return taken
	}
	only := func(name string) func(int) string { return func(int) string { return name } }
	each := func(name string) func(int) string { return func(n int) string { return fmt.Sprint(name, n) } }
	for i, step := range []struct {
		name      string
		workspace func(int) string
		route     string
		want      int
	}{
		{"one workspace", only("a"), "", 192},
		{"another one", only("b"), "", 48},
		{"a third one", only("c"), "", 12},
		{"a route with many workspaces", each("d"), "r", 3},
		{"another route", each("e"), "s", 1},
	} {
		if got := fill(step.workspace, step.route); got != step.want {
			t.Errorf("%d, %s: %d slots, want %d", i, step.name, got, step.want)
		}
	}
	if l.Admits("a", "") {
		t.Error("the first one gets more")
	}
	l.Add("a", "", -100)
	if !l.Admits("b", "") || !l.Admits("f", "r") {
		t.Error("slots that became free are not had")
	}
	copied := l.Clone()
	copied.Add("b", "", 100)
	if copied.Admits("b", "") || !l.Admits("b", "") {
		t.Error("a copy counts for the other")
	}
	l = Load{}
	if got := fill(each("x"), ""); got != MaxInFlight {
		t.Errorf("many workspaces without another route have %d slots", got)
	}
}
