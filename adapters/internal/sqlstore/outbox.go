package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/internal/lib/private"
)

// outboxStore is embedded in Store to provide the methods of [storage.Outbox].
type outboxStore = outbox.Store

// identity lets app/outbox detect a user's type that embeds the store, so that batched accepts do
// not bypass that type's methods (OUT-1.9).
type identity = private.Self

// outboxDB runs the outbox's transactions on a Store.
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
		// The transactions with create, such as an accept, change single rows. To honor a
		// cancelable context, a driver starts a goroutine, which costs more than such a statement.
		// The commit still checks the context.
		if create {
			original := t.ctx
			t.ctx = context.WithoutCancel(ctx)
			defer func() { t.ctx = original }()
		}
		return fn(t)
	})
}
