package postgres

import (
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/backdoor"
)

// LetWritersIdle keeps the server from ending a new store's transactions when this process stalls.
func LetWritersIdle(s *Store) { *backdoor.Of(s.db).WriterIdleTimeout = time.Hour }
