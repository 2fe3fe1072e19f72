// Package short keeps long tests out of go test -short.
package short

import "testing"

// Reason is what each long test says when it is skipped. The list of skips that make prints leaves
// these out.
const Reason = "a long test, which runs without -short"

// Skip skips a test under -short. Call it first in a test that takes more than about two seconds, that
// starts a PostgreSQL server or a browser of its own, or that repeats another test on a second store.
func Skip(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip(Reason)
	}
}
