// Package short marks long tests. They run with go test -short=false, or when -run selects them.
package short

import (
	"testing"

	_ "github.com/tundish-go/tundish/internal/test/isolated" // makes -short the default
)

// Reason is how each long test begins to say why it is skipped.
const Reason = "a long test"

// Skip skips a test under -short. Call it first in a test that takes more than about two seconds, that
// starts a PostgreSQL server or a browser of its own, or that repeats another test on a second store.
func Skip(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip(Reason + ", which runs with -short=false")
	}
}
