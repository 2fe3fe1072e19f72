package wiring

import (
	"context"

	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/cmd/internal/cli"
)

func driver() cli.Driver {
	return cli.Driver{
		Name: sqlite.Name,
		SQLite: func() string {
			_, version := sqlite.Driver()
			return version
		},
		Open: func(ctx context.Context, path string, options cli.FileOptions) (cli.Store, error) {
			return sqlite.Open(ctx, path, sqlite.Options{
				Expressions: options.Expressions, HandleWarning: options.Warn, KeepLog: options.KeepLog, ContainerOnly: options.ContainerOnly,
				Migration: options.Migration,
			})
		},
	}
}
