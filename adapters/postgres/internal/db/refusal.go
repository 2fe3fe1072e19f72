package db

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// codeBadOptions is our own pseudo SQLSTATE for a setting that was rejected during the handshake.
const codeBadOptions = "options"

// normalizeRefusalCode changes the SQLSTATE of a refused connection, in place, to a code that names
// the cause. Poolers use one code for nearly everything: pgbouncer uses 08P01, and Supabase's
// pooler XX000 (PG-9).
func normalizeRefusalCode(err error) {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return
	}
	mentions := func(words string) bool { return strings.Contains(strings.ToLower(e.Message), words) }
	switch {
	case hasCode(e, "42704", "42601", "22023", "55P02"), mentions("unsupported startup parameter"): // an unknown, malformed or fixed setting
		e.Code = codeBadOptions
	case !hasCode(e, "XX000", "08P01"): // the code is specific already
	case mentions("max client"), mentions("max_client_conn"), mentions("too many connections"):
		e.Code = "53300" // too_many_connections
	case mentions("authentication failed"), mentions("wrong password"):
		e.Code = "28P01" // invalid_password
	case mentions("no such user"), mentions("user") && mentions("not found"):
		e.Code = "28000" // invalid_authorization_specification
	}
}
