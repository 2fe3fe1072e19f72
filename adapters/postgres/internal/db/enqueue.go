package db

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
)

// callEnqueue calls the function tundish_enqueue. leading has its arguments up to _oldest_token.
func (t *Tx) callEnqueue(ctx context.Context, s oneshot.Transaction, leading []any) error {
	const call = ".tundish_enqueue($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13)"
	t.queued.Queue("SELECT "+t.db.Quoted()+call, append(leading, s.Enqueue.Args...)...)

	var micros int64
	err := t.send(ctx, responseTimeout, 1, func(results pgx.BatchResults) error {
		return results.QueryRow().Scan(recordRow(append(s.Enqueue.Dest, &micros)))
	})
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && isStatementError(err) && e.Where != "" {
		return errors.Join(errWithdrawn, err) // the function has failed, so there was no commit
	}
	if err != nil {
		return err
	}
	t.db.setClock(micros)
	return nil
}

// recordRow has the destinations for the fields of a record, which is the only column of its row.
type recordRow []any

// ScanRow implements [pgx.RowScanner].
func (r recordRow) ScanRow(rows pgx.Rows) error {
	return scanRecord(rows.Conn().TypeMap(), rows.FieldDescriptions()[0].Format, rows.RawValues()[0], r)
}
