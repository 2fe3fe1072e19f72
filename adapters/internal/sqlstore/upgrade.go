package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/migration"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// opUpgrade is the verb for the errors of a migration.
const opUpgrade = "upgrade"

// upgrade migrates a database of an earlier release in place, in one transaction, and leaves a copy of the old
// file next to it (STO-6.10). It does nothing if another process was faster.
//
// The copy gets its final name just before the commit, and is deleted if the transaction is rolled back. If the
// process is killed, either the old or the new database remains, at worst with a superfluous copy.
func (s *Store) upgrade(ctx context.Context, wait *lockWaiter, from int64) error {
	s.repairOwners() // root may have created the side files, and a refusal must not leave them to root
	var kept string
	err := s.withinPolicy(ctx, func(ctx context.Context) (err error) {
		kept, err = s.migrateFile(ctx, wait, from)
		return err
	})
	if err == nil && kept != "" {
		s.reportUpgrade(migration.Result{Path: s.path, Copy: kept, From: from, To: schema.Latest})
	}
	return err
}

// withinPolicy calls migrate within the limits of Options.Migration. Any error has a [migration.PendingError].
func (s *Store) withinPolicy(ctx context.Context, migrate func(context.Context) error) error {
	policy := s.opts.Migration
	if size := s.size(); policy.MaxBytes > 0 && size > policy.MaxBytes {
		reason := fmt.Errorf("it takes up %d bytes, and this command upgrades at most %d", size, policy.MaxBytes)
		return s.newPendingError(migration.TooLarge, domain.Unsupported, reason, s.remedyUpgrade())
	}
	if !policy.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, policy.Deadline)
		defer cancel()
	}

	if err := migrate(ctx); err != nil {
		return s.explainFailedUpgrade(ctx, err)
	}
	return nil
}

// migrateFile is the transaction of upgrade. It returns the name of the copy, or "" if it has made none.
func (s *Store) migrateFile(ctx context.Context, wait *lockWaiter, from int64) (kept string, err error) {
	if err := s.checkFilesWritable(); err != nil {
		return "", err
	}
	conn, err := s.dedicatedConnection(ctx, opUpgrade)
	if err != nil {
		return "", err
	}
	defer conn.close()
	// With foreign keys, rebuilding a table would delete an application's rows that refer to it.
	if err := conn.exec(ctx, "PRAGMA foreign_keys = OFF"); err != nil {
		return "", err
	}

	t, err := s.lockAtVersion(ctx, wait, conn, opUpgrade, from)
	if err != nil || t == nil {
		return "", err
	}
	// The work may take longer than others wait for a lock. Those include this store's own goroutines, so
	// this is not beginMaintenance, which exempts them.
	defer s.announce(platform.Maintenance)()

	if kept, err = s.copyAndMigrate(t); err == nil {
		err = t.checkUsable()
	}
	if err == nil { // the old database may not be in WAL mode, and then the commit has to wait for readers
		err = s.newLockWaiter().retry(ctx, opUpgrade, func() error { return conn.execControl(ctx, "COMMIT") })
	}
	// A commit that reports an error may still have succeeded. If there is nothing to roll back, keep the copy.
	if err != nil && conn.rollback(ctx) == nil && kept != "" {
		os.Remove(kept)
	}
	return kept, err
}

// copyAndMigrate is the part of migrateFile that precedes the commit. A temporary database needs no copy, and
// no worker uses it, whatever leases it holds.
func (s *Store) copyAndMigrate(t *tx) (kept string, err error) {
	if s.tempFile != nil {
		return "", t.migrate()
	}
	if err := t.refuseLiveSends(time.Now()); err != nil {
		return "", err
	}

	label := oldCopyLabel(t.version)
	temp, err := s.createTempCopy()
	if err != nil {
		return "", systemError("keep a copy of", s.path, err)
	}
	defer temp.Discard()
	if err := s.copyPagesInto(t.ctx, temp); err != nil {
		return "", err
	}
	if err := t.migrate(); err != nil {
		return "", err
	}
	return nameCopy(temp, s.path, label)
}

// refuseLiveSends returns an error if a worker holds the lease of a lane. That worker belongs to an earlier
// release, so after the migration it could not record the outcome of its send (STO-6.12).
func (t *tx) refuseLiveSends(now time.Time) error {
	if !t.Has(schema.Outbox) {
		return nil
	}
	var rows []struct {
		Owner         string
		Until, Length int64
	}
	if err := t.Select(&rows, "SELECT owner, until_ms AS until, length_ms AS length FROM outbox_lane"); err != nil {
		return err
	}

	for _, row := range rows {
		lease := outbox.Lease{Until: time.UnixMilli(row.Until), Length: time.Duration(row.Length) * time.Millisecond}
		if lease.Expired(now) {
			continue
		}
		reason := fmt.Errorf("the outbox worker %q of an earlier release is sending a prompt", domain.Shorten(row.Owner))
		remaining := lease.Until.Sub(now).Truncate(time.Second) + time.Second
		remedy := fmt.Sprintf("stop that worker, and try again; if it was killed, its lease ends in %s", remaining)
		return t.store.newPendingError(migration.LiveSend, domain.Busy, reason, remedy)
	}
	return nil
}

// oldCopyPrefix begins the label of each copy that a migration keeps.
const oldCopyPrefix = ".old-"

func oldCopyLabel(version int64) string {
	if version == schemaVersion012 {
		return oldCopyPrefix + "0.1.2"
	}
	return fmt.Sprintf("%sschema-%d", oldCopyPrefix, version)
}

// warnOfOldCopies names the copies that migrations have kept. The user has not asked for them, and so may not
// know that they still hold the data that was just erased (CARE-4.5).
func (s *Store) warnOfOldCopies() {
	for version := int64(schemaVersion012); version < schema.Latest; version++ {
		for _, path := range pathsWithPrefix(strings.TrimSuffix(s.path, ".db") + oldCopyLabel(version)) {
			if strings.HasSuffix(path, ".db") {
				text := fmt.Sprintf("deleted data may still be in %s, the copy from before an upgrade", win.Quote(path))
				s.opts.warn(warning{Text: text, Remedy: "delete that file if you will not go back to the earlier release"})
			}
		}
	}
}

func (s *Store) reportUpgrade(done migration.Result) {
	if s.opts.Migration.Done != nil {
		s.opts.Migration.Done(done)
		return
	}
	s.opts.warn(done.Warning())
}

// explainFailedUpgrade returns the error of a migration that has failed with err. It keeps the code.
func (s *Store) explainFailedUpgrade(ctx context.Context, err error) error {
	if _, isExplained := errors.AsType[*migration.PendingError](err); isExplained {
		return err
	}
	failure, _ := errors.AsType[*domain.Error](s.describeError(ctx, opUpgrade, err))
	cause, reason, remedy := migration.Failed, failure.Err, remedyFor(failure.Code, s.path)
	switch {
	case failure.Code == domain.Deadline:
		cause, reason, remedy = migration.OutOfTime, fmt.Errorf("it did not finish in the time given: %w", reason), s.remedyUpgrade()
	case reason == nil: // the store's own refusal, whose text and remedy are specific
		reason, remedy = errors.New(failure.Text), failure.Remedy
	case failure.Code == domain.Full:
		const mebibyte = 1 << 20
		remedy = fmt.Sprintf("free %d MiB on its disk, for a copy of the old file and for the upgrade itself", 2*s.size()/mebibyte+1)
	}
	return s.newPendingError(cause, failure.Code, reason, remedy)
}

func (s *Store) newPendingError(cause migration.Cause, code domain.Code, reason error, remedy string) error {
	return &domain.Error{
		Code: code, Text: cannot(opUpgrade, s.path) + " for this release", Remedy: remedy,
		Err: &migration.PendingError{Cause: cause, Err: reason},
	}
}

func (s *Store) remedyUpgrade() string {
	return fmt.Sprintf("to upgrade it, run tundish --db %s check", win.Quote(s.path))
}
