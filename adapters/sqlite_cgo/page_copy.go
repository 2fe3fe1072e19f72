//go:build cgo

package sqlitecgo

import (
	"cmp"
	"context"
	"fmt"

	sqlite3 "github.com/mattn/go-sqlite3"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// copyPages implements [sqlstore.Driver.CopyPages].
func copyPages(ctx context.Context, source any, path string) (err error) {
	connector, err := newConnector(path)
	if err != nil {
		return err
	}
	target, err := connector.Connect(ctx)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, target.Close()) }()

	from, isSourceOurs := source.(*sqlite3.SQLiteConn)
	to, isTargetOurs := target.(*sqlite3.SQLiteConn)
	if !isSourceOurs || !isTargetOurs {
		return fmt.Errorf("cannot copy pages from a %T to a %T", source, target)
	}
	backup, err := to.Backup("main", from, "main")
	if err != nil {
		return err
	}
	err = sqlstore.CopyInSteps(ctx, func(pages int) (bool, error) {
		before := backup.Remaining()
		done, err := backup.Step(pages)
		if !done && err == nil && backup.Remaining() == before { // the driver does not report a lock
			err = sqlite3.Error{Code: sqlite3.ErrBusy}
		}
		return done, err
	})
	return cmp.Or(err, backup.Close())
}
