// Package table tests a pure rule with rows that each differ in one way from the same facts. So a row
// shows which term of a condition it is about.
package table

import "testing"

// Of returns a function that checks one row: it lets change alter a copy of facts, and compares the
// rule's result with want. A nil change checks the facts as they are.
//
// The copy is shallow, so neither change nor rule may write to a slice or map that facts already has.
func Of[Facts any, Result comparable](t *testing.T, facts Facts, rule func(Facts) Result) func(name string, want Result, change func(*Facts)) {
	return func(name string, want Result, change func(*Facts)) {
		t.Helper()
		changed := facts
		if change != nil {
			change(&changed)
		}
		if got := rule(changed); got != want {
			t.Errorf("%s: got %#v, want %#v", name, got, want)
		}
	}
}
