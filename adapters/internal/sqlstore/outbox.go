package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/internal/lib/private"
)

// outboxStore has the methods of the outbox.
type outboxStore = outbox.Store

// identity keeps shared accepts from bypassing a type that embeds the store (OUT-1.9).
type identity = private.Self

// outboxDB provides its transactions.
type outboxDB struct{ s *Store }

// View implements [outbox.DB].
func (db outboxDB) View(ctx context.Context, fn func(sqltx.Tx) error) error {
	return db.s.view(ctx, outboxSchema, func(t *tx) error { return fn(t) })
}

// Change implements [outbox.DB].
func (db outboxDB) Change(ctx context.Context, create bool, fn func(sqltx.Tx) error) (ran bool, err error) {
	p := writing(outboxSchema)
	p.create = create
	return db.s.change(ctx, p, func(t *tx) error { //nolint:contextcheck // the transaction gets its own context back
		// These statements change single rows. A driver needs a goroutine to watch for the
		// end of a context, which costs more than they do. The commit still sees the end.
		if original := t.ctx; create {
			t.ctx = context.WithoutCancel(ctx)
			defer func() { t.ctx = original }()
		}
		return fn(t)
	})
}
