package relay

import (
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The test runs itself under strace, and reads which files were opened and synced.
// Rules: LIB-8.15
func TestSyncCoversEachJournalModeAndOpensNoLockedFile(t *testing.T) {
	const inside = "TUNDISH_TEST_SYNCED_DATABASE"
	if path := os.Getenv(inside); path != "" {
		if err := syncCommits(path); err != nil {
			t.Fatal(err)
		}
		return
	}
	if exec.Command("strace", "-o", os.DevNull, "true").Run() != nil {
		t.Skip("strace cannot run here")
	}

	for mode, want := range map[string][]string{
		"WAL": {"shop.db-wal"}, "DELETE": {"."}, "TRUNCATE": {"shop.db-journal", "."}, "PERSIST": {"shop.db-journal", "."}, "MEMORY": {"."},
	} {
		folder, err := filepath.EvalSymlinks(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(folder, "shop.db")
		commitIn(t, path, mode)

		// With -D, the exit code is the test's own. strace itself sometimes fails when the traced threads end.
		traced := exec.Command("strace", "-D", "-f", "-qq", "-y", "-e", "trace=openat,fsync", os.Args[0], "-test.run=^"+t.Name()+"$")
		traced.Env = append(os.Environ(), inside+"="+path)
		out, err := traced.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}

		var synced []string
		for _, match := range regexp.MustCompile(`fsync\(\d+<([^>]*)>`).FindAllStringSubmatch(string(out), -1) {
			name, _ := filepath.Rel(folder, match[1])
			synced = append(synced, name)
		}
		if !slices.Equal(synced, want) {
			t.Errorf("%s: synced %q, want %q", mode, synced, want)
		}
		if strings.Contains(string(out), path+`"`) || strings.Contains(string(out), path+"-shm") {
			t.Errorf("%s: a file with SQLite's locks was opened:\n%s", mode, out)
		}
	}
}

// commitIn creates a database with a journal mode, and keeps it open until the test ends.
func commitIn(t *testing.T, path, mode string) {
	t.Helper()
	db, err := sql.Open("sqlite3", path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	db.SetMaxOpenConns(1)
	if _, err := db.Exec("PRAGMA journal_mode = " + mode + "; CREATE TABLE orders (id)"); err != nil {
		t.Fatal(err)
	}
}
