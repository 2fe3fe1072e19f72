package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// Place is a location for one database, such as a path. A new one has no database yet.
type Place interface {
	// Open returns a new store for the place. Several stores can be open at once. It is called on the test's own
	// goroutine. The suite closes each store once before the test ends.
	Open(t testing.TB) storage.Store
}

// Finder is a Place that can report whether its database has been created (CMD-5).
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

// Run checks the inbox of the subject's stores against the comments in ports/storage, and never uses their outbox. It
// also compares their results for random operations with those of the oracle. The memory store passes itself as the
// oracle.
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
