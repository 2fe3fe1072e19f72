package relay

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// interruptTime is how long a driver gets to end a statement whose context has ended.
const interruptTime = 100 * time.Millisecond

// interrupterTime is how long mattn's driver needs to end the goroutine that has interrupted a statement. A test under
// testing/synctest panics if that goroutine outlives it, so Close waits for this long (LIB-9.5).
const interrupterTime = 15 * time.Millisecond

// await returns the result of a statement, but leaves it behind soon after ctx has ended. mattn's driver
// ignores the context while it waits for a lock, so a shutdown would last as long as the application's
// busy timeout. It is harmless if any of the relay's own statements takes effect late (LIB-8.10).
func await[T any](ctx context.Context, statement func() (T, error)) (value T, err error) {
	if ctx.Done() == nil {
		return statement()
	}

	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		value, err := statement()
		done <- result{value, err}
	}()

	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
	}

	select {
	case r := <-done:
		return r.value, r.err
	case <-time.After(interruptTime):
		return value, ctx.Err()
	}
}

// exec runs a statement, and returns the number of rows that it has changed. verb is for the error.
func (t table) exec(ctx context.Context, verb, query string, args ...any) (int64, error) {
	changed, err := await(ctx, func() (int64, error) {
		result, err := t.db.ExecContext(ctx, query, args...)
		if err != nil {
			return 0, err
		}
		return result.RowsAffected()
	})
	return changed, wrapTableError(verb, err)
}

// finds reports whether a query has a row.
func (t table) finds(ctx context.Context, query string, args ...any) (bool, error) {
	return first(collect(ctx, t.db, func(*sql.Rows) (bool, error) { return true, nil }, query, args...))
}

// querier is a database or one of its connections.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// collect returns what scan makes of each row of a query.
func collect[T any](ctx context.Context, db querier, scan func(*sql.Rows) (T, error), query string, args ...any) ([]T, error) {
	return collectUntil(ctx, db, scan, func([]T) bool { return false }, query, args...)
}

// collectUntil is collect, but stops once isEnough returns true for the values so far.
func collectUntil[T any](ctx context.Context, db querier, scan func(*sql.Rows) (T, error), isEnough func([]T) bool, query string, args ...any) ([]T, error) {
	var all []T
	err := eachRow(ctx, db, query, args, func(rows *sql.Rows) (isLast bool, _ error) {
		value, err := scan(rows)
		if err != nil {
			return true, err
		}
		all = append(all, value)
		return isEnough(all), nil
	})
	if err != nil {
		return nil, err // the query may still be adding to all
	}
	return all, nil
}

// eachRow calls read for the rows of a query. It has no type parameter, so that a service links it only once.
func eachRow(ctx context.Context, db querier, query string, args []any, read func(*sql.Rows) (isLast bool, _ error)) error {
	_, err := await(ctx, func() (none int64, _ error) {
		rows, err := db.QueryContext(ctx, query, args...)
		if err != nil {
			return none, err
		}
		defer rows.Close()
		for rows.Next() {
			if isLast, err := read(rows); isLast || err != nil {
				return none, cmp.Or(err, rows.Err())
			}
		}
		return none, rows.Err()
	})
	return wrapTableError("read", err)
}

// first returns the first of some values, or the zero value.
func first[T any](all []T, err error) (value T, _ error) {
	if len(all) > 0 {
		value = all[0]
	}
	return value, err
}

// wrapTableError returns nil for nil. Drivers share no error codes, so every failure gets the code
// IO, which counts as temporary.
func wrapTableError(verb string, err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.IO, Text: "cannot " + verb + " the table tundish_relay in Options.AppDB", Err: err}
}

// wrapTransactionError is wrapTableError for a statement in the application's transaction.
func wrapTransactionError(err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{
		Code: domain.IO, Text: "cannot publish in your transaction", Err: err,
		Remedy: "it must be open and able to write; if the database is locked, open it with a busy timeout and _txlock=immediate",
	}
}
