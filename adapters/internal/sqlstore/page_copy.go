package sqlstore

import (
	"context"

	"github.com/tundish-go/tundish/internal/lib/atomicfile"
)

// copyPagesInto is like copyInto, but copies the pages without interpreting them. A migration needs that, because it
// must not fail over data that it does not touch, such as a damaged item or an index that only an application can
// rebuild (STO-6.17).
func (s *Store) copyPagesInto(ctx context.Context, temp *atomicfile.File) error {
	err := s.writeCopy(ctx, temp, temp.Name(), func(conn *connection) error {
		// Without a transaction around all steps, each commit of another process would restart the copy.
		if _, err := s.beginAndInspect(ctx, conn, "BEGIN"); err != nil {
			return err
		}
		err := conn.raw.Raw(func(source any) error { return s.driver.CopyPages(ctx, source, temp.Name()) })
		_ = conn.rollback(ctx)
		return err
	})
	if err != nil {
		return err
	}
	if err := clearWALMode(temp); err != nil {
		return unwrittenCopy(temp.Name(), fileCode(err), systemCause(err))
	}
	return nil
}

// clearWALMode sets the header of a finished copy to the rollback journal mode, which a backup has too. In WAL mode,
// even a reader would have to create files beside the copy. So would the PRAGMA that changes the mode.
func clearWALMode(temp *atomicfile.File) error {
	const formatVersionsOffset, rollbackJournal = 18, 1 // one version for writing, and one for reading
	_, err := temp.WriteAt([]byte{rollbackJournal, rollbackJournal}, formatVersionsOffset)
	return err
}

// CopyInSteps calls step, a driver's sqlite3_backup_step, until the copy is complete or ctx ends.
func CopyInSteps(ctx context.Context, step func(pages int) (done bool, err error)) error {
	const pagesPerStep = 256 // a step cannot be interrupted
	for ctx.Err() == nil {
		if done, err := step(pagesPerStep); done || err != nil {
			return err
		}
	}
	return ctx.Err()
}
