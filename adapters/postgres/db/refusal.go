package db

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// codeBadOptions is the code of a refused setting at the start of a connection. It is our own.
const codeBadOptions = "options"

// normalizeRefusalCode gives a refusal of a connection the code that names its cause. Poolers have one code
// for nearly everything: pgbouncer 08P01, and Supabase's XX000 (PG-9).
func normalizeRefusalCode(err error) {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return
	}
	mentions := func(words string) bool { return strings.Contains(strings.ToLower(e.Message), words) }
	switch {
	case hasCode(e, "42704", "42601", "22023", "55P02"), mentions("unsupported startup parameter"):
		e.Code = codeBadOptions
	case !hasCode(e, "XX000", "08P01"):
	case mentions("max client"), mentions("max_client_conn"), mentions("too many connections"):
		e.Code = "53300"
	case mentions("authentication failed"), mentions("wrong password"):
		e.Code = "28P01"
	case mentions("no such user"), mentions("user") && mentions("not found"):
		e.Code = "28000"
	}
}
