//go:build !tundish_nopostgres

package tundish_test

import (
	"context"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
)

// This needs an inbox on PostgreSQL, in the same database as the table.
func ExampleInbox_PublishTx() {
	ctx, address := context.Background(), os.Getenv("DATABASE_URL")
	box, err := tundish.Open(ctx, tundish.Options{Database: address})
	check(err)
	defer box.Close()
	conn, err := pgx.Connect(ctx, address)
	check(err)
	defer conn.Close(ctx)

	check(pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "INSERT INTO orders (id) VALUES (7)"); err != nil {
			return err
		}
		_, err := box.PublishTx(ctx, tx, tundish.Message{Queue: "orders", Payload: []byte(`{"id": 7}`)})
		return err
	}))
}
