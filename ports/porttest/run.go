package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// Place is a location for one database, such as a path. A new place does not contain a database yet.
type Place interface {
	// Open returns a new store for the place. Several stores can be open at once. The method is called on the test's
	// own goroutine. The suite closes each store once before the test ends.
	Open(t testing.TB) storage.Store
}

// Finder is a Place that can report whether its database has been created (CMD-5).
type Finder interface {
	Place
	Exists(t testing.TB) bool
}

// Breaker is a Place that can make a subscription's stored rules unusable while stores are open (PULL-10).
type Breaker interface {
	Place
	Break(t testing.TB, subscription string)
}

// Factory returns a new place, which lasts as long as the test.
type Factory func(t testing.TB) Place

// Run tests the subject store's inbox against the contract documented in ports/storage, and never uses its outbox. It
// also applies random operations to both the subject and the oracle, and compares the results. The memory store's own
// tests use that store as the oracle too.
func Run(t *testing.T, subject, oracle Factory) {
	t.Helper()

	// This test runs alone. With the race detector it can stall the whole process for a second,
	// and a server may end the transactions of other tests meanwhile.
	t.Run("the largest payload is kept", func(t *testing.T) { testLargestPayload(t, subject) })

	for _, topic := range topics() {
		t.Run(topic.name, func(t *testing.T) {
			t.Parallel()
			topic.run(t, subject)
		})
	}
	t.Run("transcripts", func(t *testing.T) {
		compare(t, transcriptSeeds, transcript(subject), transcript(oracle))
	})
}
