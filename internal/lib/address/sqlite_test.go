package address

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

// Rules: CFG-3.3
func TestSQLiteURIIsNoPath(t *testing.T) {
	for path, refused := range map[string]bool{
		"file:/data/inbox.db": true, "file::memory:?cache=shared": true, "inbox.db?_journal_mode=WAL": true, "/data/inbox.db?x=1&mode=ro": true,
		"./file:/inbox.db": false, "files/inbox.db": false, "why?.db": false, "a?mode=b.db": false, "_a=b": false,
	} {
		if err := cmp.Or(CheckPath(path, path), CheckDriverOptions(path)); (err != nil) != refused {
			t.Errorf("%s: %v", path, err)
		}
	}
	if runtime.GOOS == "windows" { // it allows no ? in a name
		return
	}
	stored := filepath.Join(t.TempDir(), "inbox.db?_journal_mode=WAL")
	if err := cmp.Or(os.WriteFile(stored, nil, 0o600), CheckDriverOptions(stored)); err != nil {
		t.Errorf("the file of an earlier release: %v", err)
	}
}
