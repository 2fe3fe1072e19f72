package sqlstore

import (
	"context"
	"fmt"
	"os"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// schemaVersion012 is the schema version of the old program, which has no application id.
const schemaVersion012 = 1

// tables012 are the names of its tables in JSON.
const tables012 = `["acks","items","leases","sqlite_sequence","subscribers","subscriptions"]`

// upgrade012 converts a database of the old program in place, in one transaction, and
// leaves a copy of the old file next to it (STO-6). If another process was faster,
// nothing happens.
//
// The copy gets its name just before the commit, and loses it if the commit fails.
// After a kill, either the old or the new database is there, and at worst one copy too
// many.
func (s *Store) upgrade012(ctx context.Context, wait *lockWaiter, conn *connection) error {
	const op = "take over"
	if err := s.checkWritable(); err != nil {
		return err
	}
	var found dbState
	err := wait.retry(ctx, op, func() (err error) {
		found, _, err = s.beginAndInspect(ctx, conn, "BEGIN IMMEDIATE", inboxSchema)
		return err
	})
	if err != nil {
		return err
	}
	if found != stateVersion012 {
		if err := conn.rollback(ctx); err != nil {
			return s.describeError(ctx, op, err)
		}
		return nil // begin checks again
	}
	copied, err := s.upgradeLocked(ctx, wait, conn)
	if err != nil {
		// A failed commit may have worked. If there is nothing to roll back, the copy
		// stays.
		if conn.rollback(ctx) == nil && copied != "" {
			os.Remove(copied)
		}
		return s.describeError(ctx, op, err)
	}
	s.opts.warn(warning{Text: fmt.Sprintf("took over the database of tundish 0.1.2 in %s", win.Quote(s.path)), Remedy: fmt.Sprintf("the old one is kept in %s", win.Quote(copied))})
	return nil
}

// upgradeLocked does the work under the write lock, with the commit. If the copy was
// made, it returns its name, also with an error.
func (s *Store) upgradeLocked(ctx context.Context, wait *lockWaiter, conn *connection) (string, error) {
	part, err := s.copyToTemp(ctx)
	if part != nil {
		defer part.Discard()
	}
	if err != nil {
		return "", err
	}
	if err := migrateFrom(ctx, conn, 0, inboxSchema); err != nil {
		return "", err
	}
	if err := inbox.Upgrade012(ctx, &tx{ctx: ctx, store: s, conn: conn, op: "take over"}, s.opts.Expressions); err != nil {
		return "", err
	}
	name, err := s.nameCopy(part, ".old-0.1.2")
	if err != nil {
		return "", err
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	} else {
		// Without WAL, readers that are about to end delay a commit.
		err = wait.retry(ctx, "take over", func() error {
			return conn.execControl(ctx, "COMMIT")
		})
	}
	return name, err
}
