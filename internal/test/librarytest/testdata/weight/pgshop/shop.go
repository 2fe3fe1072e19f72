// Package pgshop is a small HTTP service on PostgreSQL, without tundish.
package pgshop

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Open connects to the server.
func Open(ctx context.Context, url string) (*pgxpool.Pool, error) {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return nil, err
	}
	_, err = pool.Exec(ctx, "CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, item text)")
	return pool, err
}

// Order stores an order, and calls also in the same transaction.
func Order(ctx context.Context, pool *pgxpool.Pool, item string, also func(pgx.Tx) error) (id int, err error) {
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, "INSERT INTO orders (item) VALUES ($1) RETURNING id", item).Scan(&id); err != nil {
			return err
		}
		return also(tx)
	})
	return id, err
}

// Serve takes orders.
func Serve(pool *pgxpool.Pool, also func(pgx.Tx) error) error {
	return http.ListenAndServe("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var order struct{ Item string }
		if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		id, err := Order(r.Context(), pool, order.Item, also)
		slog.Info("ordered", "id", id, "error", err)
		json.NewEncoder(w).Encode(id)
	}))
}
