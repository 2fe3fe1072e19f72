package tundish

import (
	"context"
	"database/sql"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/private"
)

// PublishTx publishes in the caller's transaction, which must be in the inbox's PostgreSQL
// database. The message is delivered if and only if tx commits, and an open tx blocks no other
// publisher or consumer (LIB-4).
//
// Like a scheduled message, the message gets its item id only at the next consume, pull or publish
// on its queue. So only the field Scheduled of the result is set. A message with a dedupe id is
// refused.
func (in *Inbox) PublishTx(ctx context.Context, tx pgx.Tx, m Message) (Published, error) {
	return in.publishIn(ctx, tx.QueryRow, m)
}

// PublishSQLTx publishes in the caller's transaction. The message is delivered if and only if tx
// commits. An invalid message, or one with a dedupe id, is refused, and tx stays usable. The message has
// no id yet, so give it a Key if you want to find it with [Inbox.JobByKey].
//
// On SQLite, tx must belong to Options.AppDB, and the result is zero. The message waits there until
// [Inbox.Consume] or [Inbox.Relay] moves it to the inbox. The messages of a queue arrive in the order
// of their commits, and once, also after a crash. If you restore AppDB from a backup, messages in it
// that were moved more than a day ago may be published again (LIB-8). A wait for the lock is limited
// by your busy timeout and not by ctx, because SQLite would answer an interrupt by rolling back tx.
//
// Without AppDB, this is [Inbox.PublishTx] for database/sql, and needs an inbox on PostgreSQL.
func (in *Inbox) PublishSQLTx(ctx context.Context, tx *sql.Tx, m Message) (Published, error) {
	if in.relay != nil {
		return Published{}, in.relay.Add(ctx, tx, m)
	}
	return in.publishIn(ctx, func(ctx context.Context, query string, args ...any) pgx.Row {
		return tx.QueryRowContext(ctx, query, args...)
	}, m)
}

// publishIn stores m as a scheduled message through queryRow, which runs in the caller's
// transaction.
func (in *Inbox) publishIn(ctx context.Context, queryRow func(context.Context, string, ...any) pgx.Row, m Message) (Published, error) {
	server, ok := in.store.(*postgres.Store)
	if !ok {
		return Published{}, &domain.Error{
			Code: domain.Unsupported, Text: "an inbox in a file cannot publish in your transaction",
			Remedy: "set Options.AppDB to your SQLite database, and call PublishSQLTx",
		}
	}
	draft, err := in.Prepare(ctx, m)
	if err != nil {
		return Published{}, err
	}
	private.InboxOf(in.Inbox).LeaveLimits(ctx, m.Queue)
	number, err := server.ScheduleIn(ctx, queryRow, draft.Scheduled)
	if err == nil {
		private.InboxOf(in.Inbox).Expect(m.Queue)
	}
	return Published{Scheduled: number}, err
}

// lastMoveTime limits how long Relay goes on after its context has ended.
const lastMoveTime = 5 * time.Second

// Relay moves the messages that were committed in Options.AppDB to the inbox, until ctx ends.
// [Inbox.Consume] does that too. You need Relay if no worker has the AppDB, for example because agents
// or Python programs read the queue. Also run it beside a publisher that never pauses, since that locks
// the workers of other processes out of AppDB. Any number of both may run, in any process (LIB-8).
//
// Relay logs the error and tries again while a database is unreachable, locked or full. When ctx ends,
// it moves what is left, for up to five seconds, and returns nil if that has succeeded. Messages that
// are not moved wait for the next call.
func (in *Inbox) Relay(ctx context.Context) error {
	if in.relay == nil {
		return &domain.Error{Code: domain.Invalid, Text: "there is no database to move messages from", Remedy: "set Options.AppDB"}
	}
	if err := in.relay.Run(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastMoveTime)
	defer cancel()
	return in.relay.Flush(ctx)
}
