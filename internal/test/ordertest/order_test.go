package ordertest

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

func inMemory(*testing.T) storage.Store { return memory.New().Open() }

func onSQLite(t *testing.T) storage.Store { return openFile(t, filepath.Join(t.TempDir(), "t.db")) }

func openFile(t *testing.T, path string) storage.Store {
	store, err := sqlite.Open(t.Context(), path, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return store
}

// Rules: KEY-1.5, KEY-1.6, KEY-2.1, KEY-2.3, KEY-3.1, KEY-3.2, KEY-3.3, KEY-4.5
func TestScenesOfOrderByKey(t *testing.T) {
	t.Run("memory", func(t *testing.T) { Scenes(t, inMemory) })
	t.Run("sqlite", func(t *testing.T) { Scenes(t, onSQLite) })
}

// Rules: KEY-1.1, KEY-1.2, KEY-1.3, KEY-3.2, KEY-4.3
func TestRandomProgramsKeepTheOrderOfEachKey(t *testing.T) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("memory ", seed), Seeded{Seed: seed, Steps: 80, NewStore: inMemory}.Run)
		t.Run(fmt.Sprint("sqlite ", seed), func(t *testing.T) {
			short.Skip(t)
			Seeded{Seed: 10 + seed, Steps: 120, NewStore: onSQLite}.Run(t)
		})
	}
}

// Rules: KEY-4.3
func TestBackupsCrossTheRaisedSchemaBothWays(t *testing.T) {
	before, after := filepath.Join(t.TempDir(), "before.db"), filepath.Join(t.TempDir(), "after.db")
	raised, plain := newSite(t, onSQLite(t)), newSite(t, onSQLite(t))
	plain.subscribe(false)
	raised.subscribe(false)
	raised.publish("aaa", 0)
	raised.must(raised.Backup(t.Context(), before, false))
	raised.subscribe(true)
	raised.wantPull(1)
	raised.must(raised.Backup(t.Context(), after, false))

	for _, s := range []*site{raised, plain} {
		s.must(s.Restore(t.Context(), after))
		s.wantPull()
		s.ack(1)
		s.wantPull(2)
		s.wantIntact()

		s.must(s.Restore(t.Context(), before))
		s.wantPull(1, 2, 3)
		s.wantIntact()
	}
}

// Rules: KEY-4.1
func TestKillWhileTheSchemaIsRaisedLosesNothing(t *testing.T) {
	short.Skip(t)
	KillDuringRaise(t, func() string { return filepath.Join(t.TempDir(), "t.db") }, openFile)
}
