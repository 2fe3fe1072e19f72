//go:build tundish_nopostgres

package tundish

import (
	"context"
	"database/sql"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/ports/storage"
)

// openServer refuses every server (LIB-14). The error omits the address, which may have a password.
func (opener) openServer(string, config.Config) (storage.Store, error) {
	return nil, &domain.Error{
		Code: domain.Unsupported, Text: "the inbox is on a PostgreSQL server, but this program was built with the tag tundish_nopostgres",
		Remedy: "build it without that tag, or set Options.Database to the path of a file",
	}
}

func (in *Inbox) publishOnServer(context.Context, *sql.Tx, Message) (Published, error) {
	return Published{}, in.newNoTransactionError()
}
