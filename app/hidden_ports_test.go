package app_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// onlyPortVariable names the only optional port that the tests' transactions have. If it is not set, they
// have all.
const onlyPortVariable = "TUNDISH_TEST_ONLY_PORT"

func isHidden(port string) bool {
	only := os.Getenv(onlyPortVariable)
	return only != "" && only != port
}

// memoryStore has the ports of a memory.Store.
type memoryStore interface {
	storage.Store
	storage.Archive
	storage.Outbox
}

// openStore opens a store for a test.
func openStore(place *memory.Database) memoryStore {
	if os.Getenv(onlyPortVariable) != "" {
		return hidingStore{place.Open()}
	}
	return place.Open()
}

// needsPort skips a test if an optional port is hidden.
func needsPort(t *testing.T, port string) {
	t.Helper()
	if isHidden(port) {
		t.Skip("needs storage." + port)
	}
}

// withError is what [house.fate] says of an item with a last error, which needs the states.
func withError(fate, lastError string) string {
	if isHidden("StateWriter") {
		return fate
	}
	return fate + ": " + lastError
}

// hidingStore wraps its transactions, and forwards either the states or the finder.
type hidingStore struct{ *memory.Store }

func (s hidingStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.Store.View(ctx, func(r storage.Reader) error {
		if isHidden("StateWriter") {
			return fn(struct {
				storage.Reader
				storage.Finder
			}{r, r.(storage.Finder)})
		}
		return fn(struct {
			storage.Reader
			storage.StateReader
		}{r, r.(storage.StateReader)})
	})
}

func (s hidingStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.Store.Update(ctx, func(tx storage.Writer) error {
		if isHidden("StateWriter") {
			return fn(struct{ storage.Writer }{tx})
		}
		return fn(struct {
			storage.Writer
			storage.StateWriter
		}{tx, tx.(storage.StateWriter)})
	})
}

// Each optional port is hidden in at least one of the two runs.
func TestShortTestsPassWithoutOptionalPorts(t *testing.T) {
	short.Skip(t)
	for _, only := range []string{"StateWriter", "Finder"} {
		setting := onlyPortVariable + "=" + only
		tests := exec.CommandContext(t.Context(), os.Args[0], "-test.short", "-test.v")
		tests.Env = append(os.Environ(), setting)
		out, err := tests.CombinedOutput()
		if err != nil {
			t.Fatalf("%s go test -short: %v\n%s", setting, err, out)
		}
		const mostSkips = 7
		if skips := strings.Count(string(out), "needs storage."); skips == 0 || skips > mostSkips {
			t.Errorf("with %s, %d tests are skipped for a hidden port, want 1 to %d", setting, skips, mostSkips)
		}
	}
}
