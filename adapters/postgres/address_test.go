package postgres_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// Every name that PostgreSQL keeps whole makes an inbox of its own.
// Rules: PG-12.1, PG-12.2
func TestEachValidSchemaNameIsItsOwnInbox(t *testing.T) {
	p := direct(t).(place)
	for _, name := range []string{`a b`, `A B`, `"; DROP SCHEMA public; --`, `o'clock\`, `größe`, `select`, strings.Repeat("n", 63-len(p.schema))} {
		schema := name + p.schema // the server is shared
		store, err := open(other(p.address, schema))
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		if err := insert(t, store); err != nil {
			t.Errorf("schema %q: %v", schema, err)
		}
		if n := count(t, store); n != 1 {
			t.Errorf("schema %q has %d items, want 1", schema, n)
		}
	}
	for _, schema := range []string{strings.Repeat("n", 64), "pg_mail", "information_schema", "a\x00"} {
		if _, err := open(other(p.address, schema)); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("schema %.20q: %v", schema, err)
		}
	}
}

// A schema with tables of somebody else is refused, and not changed.
// Rules: PG-12.3
func TestForeignSchemaIsRefusedUnchanged(t *testing.T) {
	for _, table := range []string{"orders (id int)", "tundish (name text)"} {
		p := direct(t).(place)
		p.server.Query(t, "CREATE SCHEMA "+p.schema)
		p.server.Query(t, "CREATE TABLE "+p.schema+"."+table)
		store := p.Open(t)
		defer store.Close()
		read := store.View(t.Context(), func(storage.Reader) error { return nil })
		for what, err := range map[string]error{"read": read, "write": insert(t, store)} {
			if domain.CodeOf(err) != domain.Foreign {
				t.Errorf("%s beside %s: %v", what, table, err)
			}
		}
		if n := p.server.Query(t, "SELECT count(*) FROM pg_class WHERE relnamespace = $1::regnamespace", p.schema); n != "1" {
			t.Errorf("the schema with %s now has %s relations", table, n)
		}
	}
}

// An inbox without one of its tables is neither empty nor created again.
// Rules: PG-12.3
func TestMissingTableIsAnError(t *testing.T) {
	for statement, want := range map[string]domain.Code{"DROP TABLE @.queue": domain.Foreign, "DELETE FROM @.tundish": domain.Corrupt} {
		p := direct(t).(place)
		store := p.Open(t)
		defer store.Close()
		if err := insert(t, store); err != nil {
			t.Fatal(err)
		}
		p.server.Query(t, strings.ReplaceAll(statement, "@", p.schema))
		read := store.View(t.Context(), func(storage.Reader) error { return nil })
		for what, err := range map[string]error{"read": read, "write": insert(t, store)} {
			if domain.CodeOf(err) != want {
				t.Errorf("%s after %s: %v", what, statement, err)
			}
		}
	}
}

// Who waits asks for the number of commits, in one round trip.
// Rules: PG-11.1
func TestCommitCountTakesOneRoundTrip(t *testing.T) {
	store := direct(t).Open(t).(*postgres.Store)
	defer store.Close()
	commits := func() int64 {
		t.Helper()
		n, err := store.Commits(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	if n := commits(); n != 0 {
		t.Errorf("%d commits where nothing is", n)
	}
	if err := insert(t, store); err != nil {
		t.Fatal(err)
	}
	before, trips := commits(), store.Trips()
	if n := commits(); n != before || store.Trips() != trips+1 {
		t.Errorf("%d commits after %d, in %d round trips", n, before, store.Trips()-trips)
	}
	if err := insert(t, store); err != nil {
		t.Fatal(err)
	}
	if n := commits(); n <= before {
		t.Errorf("%d commits after %d and another one", n, before)
	}
}

// Nothing is sent for an address with a password, or with a parameter that nobody knows.
// Rules: PG-13.1
func TestAddressWithPasswordOrUnknownParameterIsRefused(t *testing.T) {
	for _, query := range []string{"password=s3cret", "shema=team", "search_path=team", "sslcrl=x", "gssencmode=require", "ssl=false", "sslmode=%zz", "ssl_max_protocol_version=TLSv1"} {
		_, err := open("postgres://olga@db/mail?" + query)
		if domain.CodeOf(err) != domain.Invalid || strings.Contains(err.Error(), "s3cret") || strings.Contains(err.Error(), "olga") {
			t.Errorf("%s: %v", query, err)
		}
	}
	if _, err := open("postgres://olga:s3cret@db/mail"); domain.CodeOf(err) != domain.Invalid || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("a password before the host: %v", err)
	}
}
