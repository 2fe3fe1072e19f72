package librarytest

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/test/short"
)

// ownTags returns the build tags of this test. A build that keeps them finds SQLite in Go's cache.
func ownTags() string {
	info, _ := debug.ReadBuildInfo()
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			return setting.Value
		}
	}
	return ""
}

// weighed builds programs of testdata/weight without their symbols.
type weighed struct {
	tags string
	env  []string
}

// goCommand runs a command of go, such as build, with the tags, and returns its output.
func (w weighed) goCommand(t *testing.T, command string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", append([]string{command, "-buildvcs=false", "-tags=" + w.tags + "," + ownTags()}, args...)...)
	cmd.Env = append(os.Environ(), w.env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// build returns the path of the program.
func (w weighed) build(t *testing.T, program string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), program)
	w.goCommand(t, "build", "-ldflags=-s", "-o", path, "./testdata/weight/"+program)
	return path
}

// requireNoPackage fails the test if a service or its tests would compile a package whose path contains word.
func (w weighed) requireNoPackage(t *testing.T, word string) {
	t.Helper()
	const module = "github.com/tundish-go/tundish"
	for _, path := range strings.Fields(w.goCommand(t, "list", "-deps", module, module+"/tundishtest")) {
		if strings.Contains(path, word) {
			t.Errorf("with %s, the library imports %s", w.tags, path)
		}
	}
}

func requireAtMost5MBMore(t *testing.T, bare, service string) {
	t.Helper()
	added := must(os.Stat(service)).Size() - must(os.Stat(bare)).Size()
	t.Logf("tundish adds %d bytes", added)
	if added > 5_000_000 {
		t.Error("that is more than 5 MB; look for a heavy dependency")
	}
}

// outputOf runs a service in an empty folder.
func outputOf(t *testing.T, service, database string) string {
	cmd := exec.CommandContext(t.Context(), service, database)
	cmd.Dir = t.TempDir()
	out, _ := cmd.CombinedOutput()
	return string(out)
}

func requireSuffix(t *testing.T, got, want string) {
	t.Helper()
	if !strings.HasSuffix(got, want+"\n") || strings.Contains(got, "secret") {
		t.Errorf("want a line without the password that ends with %q, got %q", want, got)
	}
}

// absentServer returns the URL of a socket that nobody listens on.
func absentServer(t *testing.T) string { return "postgres://u:secret@/d?host=" + t.TempDir() }

// Rules: LIB-14.1
func TestServiceWithoutPostgreSQLIsSmallAndWorks(t *testing.T) {
	short.Skip(t)
	w := weighed{tags: "tundish_nopostgres"}
	service := w.build(t, "service")
	requireAtMost5MBMore(t, w.build(t, "bare"), service)
	w.requireNoPackage(t, "github.com/jackc/")

	equal(t, "on a file", outputOf(t, service, "inbox.db"), "shipped 7\n")
	requireSuffix(t, outputOf(t, service, absentServer(t)),
		"built with the tag tundish_nopostgres; build it without that tag, or set Options.Database to the path of a file")
}

// Rules: LIB-14.2, PG-13.6
func TestServiceWithoutSQLiteIsSmallAndWorks(t *testing.T) {
	short.Skip(t)
	server := pgtest.Shared(t)
	w := weighed{tags: "tundish_nosqlite", env: []string{"CGO_ENABLED=0"}}
	service := w.build(t, "pgservice")
	requireAtMost5MBMore(t, w.build(t, "pgbare"), service)
	w.requireNoPackage(t, "sqlite")
	weighed{tags: w.tags, env: []string{"CGO_ENABLED=1"}}.requireNoPackage(t, "sqlite")

	database := "shop_" + strings.ToLower(rand.Text())
	server.Query(t, "CREATE DATABASE "+database)
	_, url := address.Schema(server.Address(""))
	url += "&dbname=" + database + "&timezone=UTC&statement_timeout=60000&pool_max_conns=4"
	equal(t, "on a server", outputOf(t, service, url), "shipped 7\n")
	requireSuffix(t, outputOf(t, service, "inbox.db"),
		`"inbox.db", but this program was built with the tag tundish_nosqlite; build it without that tag, or set Options.Database to the URL of a PostgreSQL server`)
}

// The shop brings its own SQLite driver for its AppDB.
// Rules: LIB-14.2
func TestServiceWithoutSQLiteRelaysFromItsAppDB(t *testing.T) {
	short.Skip(t)
	url := pgtest.Shared(t).Address(rand.Text())
	equal(t, "on a server", outputOf(t, weighed{tags: "tundish_nosqlite"}.build(t, "service"), url), "shipped 7\n")
}

// Rules: LIB-14.1, LIB-14.2
func TestServiceWithoutEitherStoreIsNotAdvisedToUseTheOther(t *testing.T) {
	short.Skip(t)
	service := weighed{tags: "tundish_nosqlite,tundish_nopostgres"}.build(t, "service")
	requireSuffix(t, outputOf(t, service, "inbox.db"), "tundish_nosqlite; build it without that tag")
	requireSuffix(t, outputOf(t, service, absentServer(t)), "tundish_nopostgres; build it without that tag")
}
