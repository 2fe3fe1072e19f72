// Package porttest has the tests that every implementation of ports/storage must pass.
// It imports no adapter. Run also compares the store with a reference, which the caller
// passes in.
//
// An adapter calls it from a test file:
//
//	type place struct{ path string }
//
//	func (p place) Open(t testing.TB) storage.Store {
//		store, err := sqlite.Open(p.path)
//		if err != nil {
//			t.Fatal(err)
//		}
//		return store
//	}
//
//	func (p place) Exists(testing.TB) bool { _, err := os.Stat(p.path); return err == nil }
//
//	func TestStorage(t *testing.T) {
//		porttest.Run(t, fresh, oracle)
//	}
//
// The tests check some details that the comments in ports/storage do not mention:
//
//   - Update and View return the error of fn, or one that wraps it and has the same
//     code. After a panic of fn, they roll back and panic too.
//   - A context that has ended, by time or by a call, returns code Deadline, and
//     errors.Is finds context.Cause. If it has ended before the call, fn does not run.
//   - The next id is one higher than the highest that was committed.
//   - To replace a subscription or a binding keeps everything that belongs to it.
//   - Park counts all selected leases, also those that were already parked.
//   - A call that breaks a condition returns an error, for example a binding of a
//     subscription that does not exist, a second ack, or Broken in PutSubscription.
//   - Acks, leases and shown marks are only stored for existing items, subscriptions
//     and bindings.
package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// Place is a place for one database, such as a path. A new one has no database yet.
type Place interface {
	// Open returns a new store for the place. Several can be open. It is called on the
	// test's own goroutine. The suite closes each store once before the test ends.
	Open(t testing.TB) storage.Store
}

// Finder is a Place that can report whether a database was created (CMD-5).
type Finder interface {
	Place
	Exists(t testing.TB) bool
}

// Breaker is a Place that can make the stored rules of a subscription unusable while
// stores are open (PULL-10).
type Breaker interface {
	Place
	Break(t testing.TB, subscription string)
}

// Factory returns a new place, which lasts as long as the test.
type Factory func(t testing.TB) Place

// Run checks the stores of subject against the comments in ports/storage. It also
// compares their results of random operations with those of the oracle. The reference
// implementation passes itself as the oracle.
func Run(t *testing.T, subject, oracle Factory) {
	t.Helper()
	for _, topic := range topics() {
		t.Run(topic.name, func(t *testing.T) {
			t.Parallel()
			topic.run(t, subject)
		})
	}
	t.Run("transcripts", func(t *testing.T) {
		states := newSite(t, subject).hasStates() && newSite(t, oracle).hasStates()
		compare(t, transcriptSeeds, transcript(subject, states), transcript(oracle, states))
	})
}
