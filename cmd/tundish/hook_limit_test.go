//go:build unix

package main_test

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// The hooks of most other tests get a minute from their host.
// Rules: HOOK-2.2
func TestHookWithoutALimitGivesUpAfterItsDefault(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	dir := t.TempDir()
	expectLimit := func(database, want string) {
		hook := command(t, builds[0], dir, "pull", "--due", "--as", "a", "--hook", "codex", "--event", "Stop", "--db", database)
		hook.Env = append(hook.Env, "GAFF_TIMEOUT_MS=")
		if out, _ := hook.CombinedOutput(); !strings.Contains(string(out), "--hook leaves "+want+" until the commit") {
			t.Errorf("with %s, the hook says %q, want a limit of %s", database, out, want)
		}
	}

	run(t, builds[0], dir, "", "subscribe", "s", "--as", "a", "--queue", "q")
	run(t, builds[0], dir, "", "publish", "q", "1")
	file := filepath.Join(dir, "t.db")
	store, err := sqlite.Open(t.Context(), file, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	whileLocked := func(storage.Writer) error {
		expectLimit(file, "1.9s")
		return nil
	}
	if err := store.Update(t.Context(), whileLocked); err != nil {
		t.Fatal(err)
	}

	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	expectLimit(fmt.Sprintf("postgres://olga@%s/mail?sslmode=disable&connect_timeout=60", silent.Addr()), "4.4s")
}
