package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// A message that is scheduled in a caller's transaction cannot take its number from the table
// counter, because updating that row locks the inbox. Instead, the number combines the
// transaction's id with a count of its messages, so open transactions never wait for each other.
// Such numbers are far above the counter's, and small enough to be exact in JSON.
const (
	firstCallerNumber   = 1 << 52
	numbersPerCallerTx  = 1 << 20
	nextCallerNumberSQL = `
SELECT floor(extract(epoch FROM clock_timestamp()))::bigint, txid_current() & 4294967295,
  set_config('tundish.messages', (COALESCE(NULLIF(current_setting('tundish.messages', true), ''), '0')::bigint + 1)::text, true)::bigint`
	insertInCallerTxSQL = `
WITH s AS (
  INSERT INTO %s.scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
  VALUES ($1, $2, $3, $4, $5, $6, '', $7, $8) ON CONFLICT DO NOTHING RETURNING 1)
SELECT count(*) > 0 FROM s`
)

// ScheduleIn stores a scheduled message inside the caller's transaction, and returns the message's
// number. The transaction must be in the store's database. The call does not make that transaction
// hold any lock of the inbox (LIB-4).
//
// Pass the QueryRow method of a [pgx.Tx] as queryRow, and the Scheduled method of an app.Draft as
// message. message is called with the server's time in Unix seconds. A message with a dedupe id is
// rejected with code Invalid.
func (s *Store) ScheduleIn(
	ctx context.Context, queryRow func(ctx context.Context, sql string, args ...any) pgx.Row, message func(now int64) inbox.Scheduled,
) (int64, error) {
	if !s.tablesExist.Load() {
		if err := s.Update(ctx, func(storage.Writer) error { return nil }); err != nil {
			return 0, err
		}
		s.tablesExist.Store(true)
	}
	for { // repeat if a message from a restored backup already has the number
		var now, transaction, count int64
		if err := queryRow(ctx, nextCallerNumberSQL).Scan(&now, &transaction, &count); err != nil {
			return 0, s.scheduleError(err)
		}
		m := message(now)
		if err := checkCallerMessage(m, count); err != nil {
			return 0, err
		}

		number := firstCallerNumber + transaction*numbersPerCallerTx + count
		var stored bool
		row := queryRow(ctx, fmt.Sprintf(insertInCallerTxSQL, s.db.Quoted()), number, m.Queue, m.At, m.MadeAt, m.Delayed, m.ExpiresAt, m.Key, m.Payload)
		if err := row.Scan(&stored); err != nil {
			return 0, s.scheduleError(err)
		}
		if stored {
			return number, nil
		}
	}
}

func checkCallerMessage(m inbox.Scheduled, count int64) error {
	switch {
	case m.Dedupe != "":
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the dedupe id %q cannot be used in your transaction, because other publishers would wait for it", m.Dedupe),
			Remedy: "use a unique key in your own table",
		}
	case count >= numbersPerCallerTx:
		return &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("a transaction can publish at most %d messages", numbersPerCallerTx-1), Remedy: "split it"}
	}
	return nil
}

func (s *Store) scheduleError(err error) error {
	return &domain.Error{
		Code: domain.IO, Text: "cannot publish in your transaction", Err: err,
		Remedy: "it must be open, in the inbox's database, and allowed to write to the schema " + s.db.Quoted(),
	}
}
