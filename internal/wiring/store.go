package wiring

import (
	"context"

	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/sqlite"
	"github.com/tundish-go/tundish/ports"
)

func driver() cli.Driver {
	return cli.Driver{
		Name: sqlite.Name,
		SQLite: func() string {
			_, version := sqlite.Driver()
			return version
		},
		Open: func(ctx context.Context, path string, expressions ports.Expressions, warn func(string), containerOnly bool) (cli.Store, error) {
			_, hasDeadline := ctx.Deadline()
			return sqlite.Open(ctx, path, sqlite.Options{Warn: warn, Expressions: expressions, KeepLog: hasDeadline, ContainerOnly: containerOnly})
		},
	}
}
