package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
)

// callEnqueue calls the procedure tundish_enqueue. leading has its arguments up to _oldest_token.
func (t *Tx) callEnqueue(ctx context.Context, s oneshot.Transaction, leading []any) error {
	const format = "CALL %s.tundish_enqueue($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13, NULL, NULL, NULL)"
	t.queued.Queue(fmt.Sprintf(format, t.db.Quoted()), append(leading, s.Enqueue.Args...)...)

	var micros int64
	err := t.send(ctx, responseTimeout, 1, func(results pgx.BatchResults) error {
		return results.QueryRow().Scan(append(s.Enqueue.Dest, &micros)...)
	})
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && isStatementError(err) && e.Where != "" {
		return errors.Join(errWithdrawn, err) // the procedure has failed, so there was no commit
	}
	if err != nil {
		return err
	}
	t.db.setClock(micros)
	return nil
}
