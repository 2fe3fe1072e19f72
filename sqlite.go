//go:build !tundish_nosqlite

package tundish

import (
	"context"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

const linksSQLite = true //nolint:unused // postgres_off.go uses it

// openFile opens an SQLite store.
func (o opener) openFile(ctx context.Context, path string, settings config.Config, expressions ports.Expressions) (storage.Store, error) {
	return sqlite.Open(ctx, path, sqlite.Options{Expressions: expressions, ContainerOnly: o.ContainerOnly || settings.ContainerOnly, Warn: o.warn})
}
