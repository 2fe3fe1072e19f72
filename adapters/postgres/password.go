package postgres

import (
	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/outbox"
)

// OpenWithPassword is [Open] for a password that is in none of libpq's places. It calls
// password for each new connection, from any goroutine, so the answer may change. If the
// answer is empty, those places apply (PG-13).
func OpenWithPassword(address string, password func() string) (*Store, error) {
	d, err := db.Open(address, migrations())
	if err != nil {
		return nil, err
	}
	d.UsePassword(password)
	return &Store{Store: outbox.New(d), db: d}, nil
}
