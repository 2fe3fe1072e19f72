// Package shop is a small HTTP service on SQLite, without tundish.
package shop

import (
	"context"
	"database/sql"
	"encoding/json"
	"log/slog"
	"net/http"
)

// Open opens the database in the current folder.
func Open() (*sql.DB, error) {
	db, err := sql.Open("sqlite3", "shop.db")
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	_, err = db.Exec("CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, item TEXT)")
	return db, err
}

// Order stores an order, and calls also in the same transaction.
func Order(ctx context.Context, db *sql.DB, item string, also func(*sql.Tx) error) (id int, err error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return 0, err
	}
	defer tx.Rollback()
	if err := tx.QueryRowContext(ctx, "INSERT INTO orders (item) VALUES (?) RETURNING id", item).Scan(&id); err != nil {
		return 0, err
	}
	if err := also(tx); err != nil {
		return 0, err
	}
	return id, tx.Commit()
}

// Serve takes orders.
func Serve(db *sql.DB, also func(*sql.Tx) error) error {
	return http.ListenAndServe("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var order struct{ Item string }
		if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		id, err := Order(r.Context(), db, order.Item, also)
		slog.Info("ordered", "id", id, "error", err)
		json.NewEncoder(w).Encode(id)
	}))
}
