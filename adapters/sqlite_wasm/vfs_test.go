package sqlitewasm

import (
	"database/sql"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

// A journal has the mode of its database from the start, with any umask.
// Rules: STO-2.3
func TestTheJournalIsPrivate(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no file modes")
	}
	path := filepath.Join(t.TempDir(), "t.db")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	connector, err := newConnector(path)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	tx, err := db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	if _, err := tx.Exec("CREATE TABLE mail (text)"); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path + "-journal")
	if err != nil {
		t.Fatal(err)
	}
	if got := info.Mode().Perm(); got != 0o600 {
		t.Errorf("the journal has mode %04o, want 0600", got)
	}
}
