//go:build tundish_nosqlite

package tundish

import (
	"context"
	"fmt"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

const linksSQLite = false

// openFile refuses every file (LIB-14.2).
func (opener) openFile(_ context.Context, path string, _ config.Config, _ ports.Expressions) (storage.Store, error) {
	remedy := "build it without that tag"
	if linksPostgreSQL {
		remedy += ", or set Options.Database to the URL of a PostgreSQL server"
	}
	return nil, &domain.Error{
		Code: domain.Unsupported, Remedy: remedy,
		Text: fmt.Sprintf("the inbox is in the file %s, but this program was built with the tag tundish_nosqlite", win.Quote(path)),
	}
}
