package sqlitewasm

import (
	"cmp"
	"context"
	"fmt"

	sqlitedriver "github.com/ncruces/go-sqlite3/driver"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// copyPages implements [sqlstore.Driver.CopyPages].
func copyPages(ctx context.Context, source any, path string) error {
	from, ok := source.(sqlitedriver.Conn)
	if !ok {
		return fmt.Errorf("cannot copy pages from a %T", source)
	}
	backup, err := from.Raw().BackupInit("main", fileURI(path, "rw"))
	if err != nil {
		return err
	}
	err = sqlstore.CopyInSteps(ctx, backup.Step)
	return cmp.Or(err, backup.Close())
}
