package db

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// badOptions is the code of a refused setting at the start of a connection. It is our own.
const badOptions = "options"

// recode gives a refusal of a connection the code that names its cause. Poolers have one code
// for nearly everything: pgbouncer 08P01, and Supabase's XX000 (PG-9).
func recode(err error) {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return
	}
	says := func(words string) bool { return strings.Contains(strings.ToLower(e.Message), words) }
	switch {
	case hasCode(e, "42704", "42601", "22023", "55P02"), says("unsupported startup parameter"):
		e.Code = badOptions
	case !hasCode(e, "XX000", "08P01"):
	case says("max client"), says("max_client_conn"), says("too many connections"):
		e.Code = "53300"
	case says("authentication failed"), says("wrong password"):
		e.Code = "28P01"
	case says("no such user"), says("user") && says("not found"):
		e.Code = "28000"
	}
}
