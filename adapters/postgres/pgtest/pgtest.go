// Package pgtest starts a PostgreSQL server and a PgBouncer instance for tests.
//
// This package is not covered by the guides and may change in any release.
//
// Each test binary has its own server:
//
//	func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }
//
//	func TestStore(t *testing.T) {
//		address := pgtest.Shared(t).Address("schema")
//
// If PostgreSQL is not installed, such tests are skipped. If CI=true is set, they fail instead.
//
// You need this package only if your own tests should run against a temporary server.
package pgtest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// shared is the variable with the folder of the server that a test binary has started, or
// with the reason why there is none, after a "!".
const shared = "TUNDISH_TEST_POSTGRES"

// Main starts the server, runs the tests and returns their exit code. A test binary that is re-executed by a test uses
// its parent's server.
func Main(m *testing.M) int {
	if os.Getenv(shared) != "" {
		return m.Run()
	}
	server, err := start(Settings{Pooled: true})
	if err != nil {
		_ = os.Setenv(shared, "!"+err.Error())
		return m.Run()
	}
	defer server.Stop()
	_ = os.Setenv(shared, server.dir)
	return m.Run()
}

// Shared returns the server started by [Main]. Each test uses its own schema in it.
func Shared(t testing.TB) *Server {
	t.Helper()
	server, reason := running()
	if server == nil {
		unavailable(t, reason)
	}
	return server
}

// Optional is like [Shared], but returns nil if there is no server. Use it in tests that can run without one.
func Optional(t testing.TB) *Server {
	t.Helper()
	server, reason := running()
	if server == nil {
		t.Logf("no PostgreSQL: %s", reason)
		if os.Getenv("CI") == "true" {
			t.Fail()
		}
	}
	return server
}

func running() (server *Server, reason string) {
	dir := os.Getenv(shared)
	if reason, missing := strings.CutPrefix(dir, "!"); missing || dir == "" {
		return nil, reason
	}
	return &Server{dir: dir}, ""
}

// Start starts a separate server for one test, which may stop or break it.
func Start(t testing.TB, settings Settings) *Server {
	t.Helper()
	server, err := start(settings)
	if err != nil {
		unavailable(t, err.Error())
	}
	t.Cleanup(server.Stop)
	return server
}

func unavailable(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatalf("no PostgreSQL: %s", reason)
	}
	t.Skipf("no PostgreSQL: %s", reason)
}

// Address returns the address of an inbox on the server.
func (s *Server) Address(schema string) string { return s.address(serverPort, schema) }

// Pooled returns the address of the same inbox through PgBouncer in transaction mode.
func (s *Server) Pooled(schema string) string { return s.address(poolerPort, schema) }

func (s *Server) address(port int, schema string) string {
	return fmt.Sprintf("postgres://%s@/postgres?host=%s&port=%d&schema=%s", User, s.dir, port, schema)
}

// Query runs a statement as the superuser and returns the first column of its first row, or
// "" if there is none.
func (s *Server) Query(t testing.TB, sql string, args ...any) (value string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conn, err := pgx.Connect(ctx, fmt.Sprintf("host=%s port=%d user=%s dbname=postgres", s.dir, serverPort, User))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)

	rows, err := conn.Query(ctx, sql, args...)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	defer rows.Close()

	if rows.Next() {
		values, err := rows.Values()
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		if len(values) > 0 {
			value = fmt.Sprint(values[0])
		}
	}

	rows.Close()
	if err := rows.Err(); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	return value
}

func (s *Server) ping(port int) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conn, err := pgx.Connect(ctx, fmt.Sprintf("host=%s port=%d user=%s dbname=postgres", s.dir, port, User))
	if err != nil {
		return err
	}
	return conn.Close(ctx)
}
