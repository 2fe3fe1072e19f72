//go:build unix

package main

import (
	"context"
	"database/sql"
	"errors"
)

// cachedStatements is how many prepared statements a connection keeps. tundish keeps all of its own.
const cachedStatements = 64

// openDatabase opens the application's database.
func openDatabase(ctx context.Context, s setup) (*sql.DB, error) {
	db, err := openWithCache("file:" + s.path + "?_txlock=immediate")
	if err != nil {
		return nil, err
	}

	db.SetMaxOpenConns(1) // as goqite and River advise; so the settings hold for every statement
	_, err = db.ExecContext(ctx, "PRAGMA busy_timeout = 5000; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON")
	if err != nil || !s.isNew {
		return db, err
	}

	if _, err := db.ExecContext(ctx, "CREATE TABLE filler (bytes BLOB)"); err != nil {
		return nil, err
	}
	return db, growLog(func(filler []byte) error {
		_, err := db.ExecContext(ctx, "INSERT INTO filler VALUES (?)", filler)
		return err
	})
}

// placeOrder commits a row of the application together with a job.
func placeOrder(ctx context.Context, db *sql.DB, q queue, j job) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if _, err = tx.ExecContext(ctx, "INSERT INTO orders VALUES (?)", j.Sent); err == nil {
		err = q.publishIn(ctx, tx, j)
	}
	if err != nil {
		return errors.Join(err, tx.Rollback())
	}
	if err = tx.Commit(); err == nil && q.afterCommit != nil {
		q.afterCommit()
	}
	return err
}
