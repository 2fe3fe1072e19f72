package postgres_test

import (
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain"
)

// pooler refuses each connection with the next message, as Supabase's pooler does.
func pooler(t *testing.T, messages ...string) string {
	var next atomic.Int32
	return listen(t, func(conn net.Conn) {
		server := pgproto3.NewBackend(conn, conn)
		_, _ = server.ReceiveStartupMessage()
		server.Send(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "XX000", Message: messages[int(next.Add(1)-1)%len(messages)]})
		_ = server.Flush()
	})
}

// Rules: PG-9.3, PG-13.2, PG-13.5
func TestHostedAddressesWorkOrGiveAClearError(t *testing.T) {
	near, behind := direct(t).(place).address, pooled(t).(place).address
	web := serve(t, "HTTP/1.1 400 Bad Request\r\n\r\n")
	ssh := listen(t, func(conn net.Conn) {
		_, _ = conn.Write([]byte("SSH-2.0-OpenSSH_9.6\r\n"))
		_, _ = io.Copy(io.Discard, conn) // ssh waits for the client's greeting
	})
	for _, test := range []struct {
		address string
		code    domain.Code
		says    string // empty if it works
	}{
		{address: behind + "&keepalives=1&gssencmode=disable&ssl_min_protocol_version=TLSv1.3&pgbouncer=true&supa=base-pooler.x"},
		{address: behind + "&pool_max_conns=4&default_query_exec_mode=simple_protocol&statement_cache_capacity=0"},
		{address: behind + "&timezone=UTC&statement_timeout=1&lock_timeout=1&idle_in_transaction_session_timeout=1"},
		{near + "&options=-c%20default_transaction_read_only%3Don", domain.ReadOnly, "read-only"},
		{near + "&options=-c%20x%3Dy", domain.Invalid, "remove options"},
		{behind + "&options=-c%20x%3Dy", domain.Invalid, "remove options"},
		{near + "&channel_binding=require", domain.Denied, "what channel_binding requires"},
		{near + "&require_auth=scram-sha-256", domain.Denied, "require_auth does not allow"},
		{pooler(t, "Max client connections reached", "second attempt"), domain.IO, "second attempt; try again"},
		{pooler(t, "tenant/user olga not found"), domain.Denied, "does not accept the user"},
		{ssh, domain.IO, "not PostgreSQL"},
		{strings.Replace(ssh, "disable", "require", 1), domain.IO, "not PostgreSQL"},
		{strings.Replace(ssh, "disable", "prefer", 1), domain.IO, "not PostgreSQL"},
		{web, domain.IO, "not PostgreSQL"},
		{strings.Replace(web, "disable", "require", 1), domain.IO, "not PostgreSQL"},
		{strings.Replace(web, "disable", "prefer", 1), domain.IO, "not PostgreSQL"},
	} {
		store, err := open(test.address)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		err = insert(t, store)
		if (err == nil) != (test.says == "") || err != nil &&
			(domain.CodeOf(err) != test.code || !strings.Contains(err.Error(), test.says) || strings.Contains(err.Error(), "olga")) {
			t.Errorf("%s: code %v: %v", test.address, domain.CodeOf(err), err)
		}
	}
}

// Rules: SRV-2.4
func TestRolesNeedNoSuperuser(t *testing.T) {
	p := direct(t).(place)
	store, err := postgres.Open(p.asGuest(t, "ALTER ROLE @role CREATEROLE", "GRANT CREATE ON DATABASE postgres TO @role"))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	server, err := store.Inspect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p.server.Query(t, "DO $$ BEGIN SET ROLE olga_"+p.schema+"; "+strings.Join(server.Roles, "; ")+"; END $$")
	if !p.Exists(t) {
		t.Error("the SQL made no schema")
	}
}
