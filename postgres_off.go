//go:build tundish_nopostgres

package tundish

import (
	"context"
	"database/sql"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

const linksPostgreSQL = false

// openServer refuses every server (LIB-14.1). The error omits the address, which may have a password.
func (opener) openServer(string, config.Config) (storage.Store, error) {
	remedy := "build it without that tag"
	if linksSQLite {
		remedy += ", or set Options.Database to the path of a file"
	}
	return nil, &domain.Error{
		Code: domain.Unsupported, Text: "the inbox is on a PostgreSQL server, but this program was built with the tag tundish_nopostgres",
		Remedy: remedy,
	}
}

func (in *Inbox) publishOnServer(context.Context, *sql.Tx, Message) (Published, error) {
	return Published{}, in.newNoTransactionError()
}
