package sqlstore

import (
	"context"
	"fmt"
	"os"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

var _ storage.Maintenance = (*Store)(nil)

// Vacuum implements [storage.Maintenance].
//
// Overwriting deleted rows is not enough to erase them. When SQLite moves rows between pages, it
// leaves copies in the pages' free space, which a later delete does not find. Only rewriting all
// pages removes those.
func (s *Store) Vacuum(ctx context.Context) (storage.Vacuumed, error) {
	const op = "compact"
	wait := s.newLockWaiter()
	if err := wait.acquireWriterSlot(ctx); err != nil {
		return storage.Vacuumed{}, err
	}
	defer func() { <-s.writerSlot }()
	p := writing()
	p.op, p.create = op, false
	if err := s.requireDatabase(ctx, p); err != nil {
		return storage.Vacuumed{}, err
	}

	s.removeAbandoned()
	defer s.beginMaintenance()()
	conn, err := s.dedicatedConnection(ctx, op)
	if err != nil {
		return storage.Vacuumed{}, err
	}
	defer conn.close()

	done := storage.Vacuumed{Before: s.size()}
	wait = s.newLockWaiter()
	if err := wait.retry(ctx, op, func() error { return conn.exec(ctx, "VACUUM") }); err != nil {
		s.TrimLog() // an interrupted vacuum leaves a log as large as the database
		return storage.Vacuumed{}, err
	}
	if err := s.emptyLog(context.WithoutCancel(ctx), conn); err != nil {
		return storage.Vacuumed{}, err
	}
	done.After = s.size()
	s.warnOfOldCopies()
	return done, nil
}

// requireDatabase returns an error if there is no database of tundish. It migrates one of an earlier
// release, unless p accepts that.
func (s *Store) requireDatabase(ctx context.Context, p txPurpose) error {
	t, err := s.begin(ctx, p)
	if err != nil {
		return err
	}
	if t == nil {
		return &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("there is no database at %s", win.Quote(s.path)), Remedy: "name another one with --db",
		}
	}
	t.release()
	return nil
}

// dedicatedConnection opens a connection outside the pool, for statements that cannot run in a
// transaction or that change the connection's state. The caller closes it.
func (s *Store) dedicatedConnection(ctx context.Context, op string) (conn *connection, err error) {
	err = s.newLockWaiter().retry(ctx, op, func() (err error) {
		conn, err = s.connect(ctx)
		return err
	})
	return conn, err
}

// emptyLog checkpoints the log and truncates it to zero bytes. It has to wait for transactions that
// still read from the log. Writers are blocked only for the truncation.
func (s *Store) emptyLog(ctx context.Context, conn *connection) error {
	const op = "empty the log of"
	err := s.newLockWaiter().retry(ctx, op, func() error {
		if err := s.checkLog(conn.file); err != nil {
			return err
		}
		if _, err := conn.checkpoint(ctx, "PASSIVE"); err != nil {
			return err
		}
		row, err := conn.checkpoint(ctx, "TRUNCATE")
		if err != nil {
			return err
		}
		if row.Busy != 0 {
			return &domain.Error{Code: domain.Busy, Text: "the log is in use"}
		}
		return nil
	})

	if domain.CodeOf(err) != domain.Busy {
		return err
	}
	return &domain.Error{
		Code: domain.Busy, Text: fmt.Sprintf("deleted data may still be in %s, because another program keeps reading from that file", win.Quote(s.path+"-wal")),
		Remedy: "run tundish vacuum when that program has ended",
	}
}

// size returns the combined size of the database file and its log.
func (s *Store) size() (bytes int64) {
	for _, path := range []string{s.path, s.path + "-wal"} {
		if info, err := os.Stat(path); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}
