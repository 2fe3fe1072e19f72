package sqltest

import (
	"context"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/ports/porttest"
	"github.com/tundish-go/tundish/ports/storage"
)

// RunConformance runs the conformance suites, and the everyday use cases. It then checks the plan of each statement
// that they have made (STO-13.2).
func RunConformance(t *testing.T, d sqlstore.Driver) {
	d, seen := listenTo(d)
	open := func(ctx context.Context, path string, opts sqlstore.Options) (*sqlstore.Store, error) {
		return sqlstore.Open(ctx, d, path, opts)
	}

	t.Run("inbox", func(t *testing.T) {
		porttest.Run(t,
			func(t testing.TB) porttest.Place { return NewPlace(t, open) },
			func(testing.TB) porttest.Place { return memoryPlace{memory.New()} })
	})
	t.Run("outbox", func(t *testing.T) {
		porttest.RunOutbox(t,
			func(t testing.TB) porttest.OutboxPlace { return NewPlace(t, open) },
			func(testing.TB) porttest.OutboxPlace { return memoryPlace{memory.New()} })
	})
	t.Run("use cases", func(t *testing.T) {
		sc := newScene(t, Faulty{Driver: d})
		for _, step := range slices.Concat(steps(), timing()) {
			must(t, step.run(t.Context(), sc))
		}
		must(t, enter(t.Context(), sc.store)) // so that Check also reads the outbox
		requireSound(t, sc.store)
		must(t, sc.store.Close())
	})

	t.Run("plans", func(t *testing.T) { checkScans(t, seen.take()) })
}

// memoryPlace is the reference that the suites compare their random transcripts with.
type memoryPlace struct{ *memory.Database }

// Open implements [porttest.Place].
func (p memoryPlace) Open(testing.TB) storage.Store { return p.Database.Open() }

// OpenOutbox implements [porttest.OutboxPlace].
func (p memoryPlace) OpenOutbox(testing.TB) porttest.OutboxStore { return p.Database.Open() }
