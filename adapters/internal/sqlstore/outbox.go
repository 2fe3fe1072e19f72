package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
)

// outboxStore is embedded in Store to provide the methods of [storage.Outbox].
type outboxStore = outbox.Store

// outboxDB runs the outbox's transactions on a Store.
type outboxDB struct{ s *Store }

// View implements [outbox.DB].
func (db outboxDB) View(ctx context.Context, fn func(sqltx.Tx) error) error {
	return db.s.view(ctx, reading().of(schema.Outbox), func(t *tx) error { return fn(t) })
}

// Change implements [outbox.DB].
func (db outboxDB) Change(ctx context.Context, create bool, fn func(sqltx.Tx) error) (ran bool, err error) {
	p := writing().of(schema.Outbox)
	p.create = create
	return db.s.change(ctx, p, func(t *tx) error {
		if create { // such a transaction changes only single rows, so not even a deadline has to interrupt it
			t.statementCtx = context.WithoutCancel(ctx)
		}
		return fn(t)
	})
}
