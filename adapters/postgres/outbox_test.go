package postgres_test

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/porttest"
)

func (p place) OpenOutbox(t testing.TB) porttest.OutboxStore { return p.Open(t).(porttest.OutboxStore) }

func (p place) BreakEntry(t testing.TB, id string) {
	p.server.Query(t, "UPDATE "+p.schema+".outbox_entry SET status = 'nonsense' WHERE id = $1", id)
}

func (p oracle) OpenOutbox(testing.TB) porttest.OutboxStore { return p.Database.Open() }

// asOutbox returns new places for the suite of the outbox.
func asOutbox(f porttest.Factory) porttest.OutboxFactory {
	return func(t testing.TB) porttest.OutboxPlace { return f(t).(porttest.OutboxPlace) }
}

func TestOutbox(t *testing.T) {
	short.Skip(t)
	for name, factory := range kinds() {
		t.Run(name, func(t *testing.T) { porttest.RunOutbox(t, asOutbox(factory), asOutbox(inMemory)) })
	}
}
