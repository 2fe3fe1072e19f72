package doctor

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// checkServer checks the database's server. It returns true if the database itself can be checked too
// (SRV-2).
func (d *diagnosis) checkServer(ctx context.Context, server serverStore) bool {
	s, err := server.Inspect(ctx)
	if err != nil {
		d.addStoreError(err)
		return false
	}

	d.roles = s.Roles
	d.good("server", "PostgreSQL "+s.Version+" answers")
	if s.Private {
		d.good("network", "the connection is encrypted, or does not leave this machine")
	} else {
		d.bad("network", "the connection is not encrypted", "leave ?sslmode= out of the address, and switch TLS on in the server")
	}

	const slack = 2 * time.Second
	if ahead := s.Ahead.Round(time.Second); ahead.Abs() > slack {
		d.add("clock", settings.Note, fmt.Sprintf("this machine's clock differs from the server's by %s; tundish uses the server's", ahead.Abs()), "set this machine's clock")
	}

	for _, warning := range s.Warnings {
		d.add("server", settings.Note, warning.Text, warning.Remedy)
	}
	d.checkOldTransactions(s)
	d.checkDeadRows(s.Tables)

	switch there, err := server.Exists(ctx); {
	case err != nil:
		d.addStoreError(err)
		return false
	case !there && !s.Usable:
		d.bad("database", "there is no database at "+address.Label(d.path)+" yet, and the role may not create it",
			"look at the name of the schema; if it is right, its owner must create it, after the SQL below: "+address.PrepareCommand(d.path))
		return false
	case !s.Usable:
		d.bad("permissions", "the role may not use the database", "let an administrator run the SQL below, and connect as one of the two roles")
		return false
	}
	d.good("permissions", "the role may use the database")
	return true
}

// checkOldTransactions reports transactions that keep the server from removing dead rows.
func (d *diagnosis) checkOldTransactions(s storage.Server) {
	switch {
	case s.Readers > 0:
		d.bad("vacuum", fmt.Sprintf("the server cannot remove dead rows because of %s of other programs, the oldest for %s", humanize.Count(s.Readers, "transaction"), s.Oldest),
			"find them in pg_stat_activity, and end them")
	case s.Hidden:
		d.add("vacuum", settings.Unknown, "the role may not see whether old transactions of other roles delay the vacuum", "an administrator can GRANT pg_read_all_stats to it")
	default:
		d.good("vacuum", "no other program delays the vacuum")
	}
}

// checkDeadRows reports tables that consist mostly of dead rows, because every pull has to read past those.
func (d *diagnosis) checkDeadRows(all []storage.Table) {
	const many = 10_000 // autovacuum begins far below
	var total int64
	since := len(d.findings)
	for _, t := range all {
		total += t.Bytes
		if t.Dead > many && t.Dead > t.Rows {
			d.bad("size", fmt.Sprintf("the table %s has %d dead rows and %d others, in %d MiB", t.Name, t.Dead, t.Rows, t.Bytes>>20), "see whether autovacuum runs, and run VACUUM there")
		}
	}
	d.goodIfNoneSince(since, "size", fmt.Sprintf("%d MiB, without many dead rows", total>>20))
}

// serverStore is a store on a server, rather than in a file of this machine.
type serverStore interface {
	service.Store
	storage.Operated
}
