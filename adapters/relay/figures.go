package relay

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The calls in this file write nothing. They read the receipts, then the table, and then the inbox's
// items, so that a concurrent move cannot hide a message.

// JobByKey is like [app.Inbox.JobByKey], but also finds a message that has not been moved yet.
func (r *Relay) JobByKey(ctx context.Context, queue, key string) (app.Job, error) {
	receipts, err := r.receipts(ctx)
	if err != nil {
		return app.Job{}, err
	}
	names, err := r.currentNames(ctx)
	if err != nil {
		return app.Job{}, err
	}

	newest, err := r.table.newestWithKey(ctx, names, queue, key)
	if err != nil {
		return app.Job{}, err
	}
	if newest.id == 0 {
		return r.inbox.JobByKey(ctx, queue, key)
	}

	published, err := r.publishedTokens(ctx, receipts, newest)
	if err != nil {
		return app.Job{}, err
	}
	if published[newest.token] {
		return r.inbox.JobByKey(ctx, queue, key)
	}

	message, err := r.messageOf(ctx, newest)
	if err != nil {
		return app.Job{}, err
	}
	return r.inbox.JobOf(ctx, message)
}

// connectionTime is how long countDue waits for a connection. Its caller's own transaction may hold the
// only one.
const connectionTime = time.Second

// countDue is the inbox's [app.DueCounter] (LIB-8.11).
func (r *Relay) countDue(ctx context.Context) ([]storage.DueTotal, error) {
	receipts, err := r.receipts(ctx)
	if err != nil {
		return nil, err
	}
	names, err := r.currentNames(ctx)
	if err != nil {
		return nil, err
	}
	now, err := r.inbox.Now(ctx)
	if err != nil {
		return nil, err
	}

	totals, err := await(ctx, func() ([]storage.DueTotal, error) {
		waiting, cancel := context.WithTimeout(ctx, connectionTime)
		defer cancel()
		conn, err := r.table.db.Conn(waiting)
		if err != nil {
			return nil, wrapTableError("read", err)
		}
		defer conn.Close()
		return dueRows(ctx, conn, names, now, tokensIn(receipts))
	})

	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		r.log().WarnContext(ctx, "tundish: Options.AppDB has no free connection, so these figures lack its messages; read them outside your transactions")
		return nil, nil
	}
	return totals, err
}

// dueRows counts the due rows under some names for each queue, apart from those with a published token.
func dueRows(ctx context.Context, db querier, names []string, now int64, published map[string]bool) ([]storage.DueTotal, error) {
	args := appendTexts([]any{now, now}, names)
	for token := range published {
		args = append(args, token)
	}
	query := `
SELECT queue, count(*), coalesce(min(CASE release_at WHEN 0 THEN token END), ''), coalesce(min(nullif(CAST(release_at AS INTEGER), 0)), ?)
FROM tundish_relay WHERE error IS NULL AND CAST(release_at AS INTEGER) <= ?
  AND inbox IN (` + placeholders(len(names)) + `) AND token NOT IN (` + placeholders(len(published)) + `) GROUP BY queue`
	return collect(ctx, db, func(rows *sql.Rows) (total storage.DueTotal, _ error) {
		var oldestUndelayed string
		err := rows.Scan(&total.Queue, &total.Count, &oldestUndelayed, &total.Since)
		if added := inbox.TimeOfRowToken(oldestUndelayed); added != 0 {
			total.Since = min(total.Since, added)
		}
		return total, err
	}, query, args...)
}
