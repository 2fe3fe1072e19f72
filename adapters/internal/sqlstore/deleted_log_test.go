//go:build unix

package sqlstore

import (
	"os"
	"path/filepath"
	"testing"
)

// On FAT and exFAT, macOS changes the inode number of a file when its first byte is written.
// Rules: STO-10.6
func TestALogWithANewInodeNumberHasLeftOnlyIfItIsAnotherFile(t *testing.T) {
	database := filepath.Join(t.TempDir(), "t.db")
	create := func(suffix string) {
		if err := os.WriteFile(database+suffix, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	create("-wal")
	create("-shm")
	var log heldLog
	log.hold(database)
	defer log.release()

	log.files[0].inode++
	if log.hasLeftItsPath() {
		t.Error("a log that has only been renumbered counts as deleted")
	}

	if err := os.Remove(database + "-wal"); err != nil {
		t.Fatal(err)
	}
	create("-wal")
	if !log.hasLeftItsPath() {
		t.Error("a log that was replaced does not count as deleted")
	}
}
