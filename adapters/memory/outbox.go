package memory

import (
	"context"

	"github.com/tundish-go/tundish/adapters/memory/outbox"
	"github.com/tundish-go/tundish/internal/lib/private"
)

// outboxStore has the methods of the outbox.
type outboxStore = outbox.Store

// identity keeps shared accepts from bypassing a type that embeds the store (OUT-1.9).
type identity = private.Self

// outboxDB provides its transactions.
type outboxDB struct{ s *Store }

// View implements [outbox.DB].
func (db outboxDB) View(ctx context.Context, fn func(*outbox.State) error) error {
	if err := db.s.checkUsable(ctx); err != nil {
		return err
	}
	return fn(&db.s.db.current.Load().outbox)
}

// Update implements [outbox.DB].
func (db outboxDB) Update(ctx context.Context, change func(*outbox.State) error) error {
	if err := db.s.checkUsable(ctx); err != nil {
		return err
	}
	return db.s.db.update(ctx, func(next *snapshot) error { return change(&next.outbox) })
}

// BreakEntry makes the row of an entry unreadable, for tests (OUT-12). It waits for
// writers.
func (db *Database) BreakEntry(id string) error {
	return db.update(context.Background(), func(next *snapshot) error { return next.outbox.Break(id) })
}
