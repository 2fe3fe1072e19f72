//go:build unix

package interop_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Processes that use a server are killed at random moments, directly and through a pooler.
// Then the server crashes again and again while they work.
// Rules: STO-4.1, PG-1.1, PG-3.3, PG-9.1
func TestKilledProcessesAndServersLoseNothing(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{Pooled: true})
	t.Run("direct", func(t *testing.T) {
		newMassacre(newSite(t).at(server.Address("direct")), scale(10, 1000)).all()
	})
	t.Run("pgbouncer", func(t *testing.T) {
		newMassacre(newSite(t).at(server.Pooled("pooled")), scale(10, 1000)).all()
	})
	t.Run("crashes", func(t *testing.T) {
		m := newMassacre(newSite(t).at(server.Address("crashes")), 5)
		m.crashes.Store(int64(scale(2, 10)))
		done := make(chan struct{})
		go func() {
			defer close(done)
			for m.crashes.Load() > 0 {
				m.someMore()
				if err := server.Crash(); err != nil {
					t.Error(err)
				}
				m.crashes.Add(-1)
			}
		}()
		m.all()
		<-done
		t.Logf("%d processes failed", m.failed.Load())
	})
}

// someMore waits until more items have been stored.
func (m *massacre) someMore() {
	stored := func() int {
		m.mu.Lock()
		defer m.mu.Unlock()
		return len(m.stored)
	}
	for before := stored(); stored() < before+scale(3, 100); {
		<-time.After(time.Millisecond)
	}
}
