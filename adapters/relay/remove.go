package relay

import (
	"context"
	"database/sql"
)

// movedRows are published, and only need to be deleted. It is harmless to delete them twice, or late.
type movedRows struct {
	name            string // of their inbox
	tokens          []string
	firstID, lastID int64 // their ids lie in this range
}

// removeOrHandOver deletes rows, unless a transaction of the application takes that over first.
// SQLite's lock is not fair, so a busy publisher would otherwise hold up the delete, and with it all
// later moves (LIB-8.6). If that transaction is rolled back, the next move finds the rows in the receipt.
//
// After a handover, the delete may still be waiting for the lock; see waitForDelete.
func (r *Relay) removeOrHandOver(ctx context.Context, rows movedRows) error {
	turn, result := r.deleting, make(chan error, 1)
	for {
		select {
		case turn <- struct{}{}:
			turn = nil
			go func() {
				result <- r.table.remove(ctx, rows)
				<-r.deleting
			}()
		case err := <-result:
			return err
		case r.handover <- rows:
			sleep(ctx, gatherTime) // until that transaction commits, the next batch would have the same rows
			return nil
		}
	}
}

// takeOverDelete deletes the rows of a waiting call of removeOrHandOver in tx, if there is one.
func (r *Relay) takeOverDelete(ctx context.Context, tx *sql.Tx) error {
	select {
	case rows := <-r.handover:
		query, args := deleteStatement(rows)
		_, err := tx.ExecContext(ctx, query, args...)
		return wrapTransactionError(err)
	default:
		return nil
	}
}

// waitForDelete returns when the delete that removeOrHandOver has started is over.
func (r *Relay) waitForDelete() {
	r.deleting <- struct{}{}
	<-r.deleting
}
