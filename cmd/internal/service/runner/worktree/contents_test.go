//go:build unix

package worktree

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

// Rules: WORK-8.20
func TestLargeFoldersAndPackagesAreNotRead(t *testing.T) {
	w := &Worktree{top: t.TempDir()}
	create := func(name string) {
		mustSucceed(t, os.MkdirAll(filepath.Dir(w.pathOf(name)), 0o700))
		mustSucceed(t, os.WriteFile(w.pathOf(name), nil, 0o600))
	}
	create("keys/old/id")
	create("keys/node_modules/index.js")
	create("dist/index.js")
	create("vendor/index.js")
	for n := range commits.MaxComparedEntries - 1 {
		create(fmt.Sprint("data/rows/", n))
	}

	if got := w.filesToCompare([]string{".env", "dist/", "gone/", "keys/", "vendor/"}); !slices.Equal(got, []string{".env", "dist/index.js", "keys/old/id"}) {
		t.Errorf("got %q", got)
	}
	if got := len(w.filesToCompare([]string{"data/"})); got != commits.MaxComparedEntries-1 {
		t.Errorf("a folder at the limit has %d files to compare", got)
	}
	if got := len(w.filesToCompare(slices.Repeat([]string{"data/"}, 12))); got != commits.MaxComparedFiles {
		t.Errorf("many such folders have %d files to compare", got)
	}
	create("data/one-more")
	if got := len(w.filesToCompare([]string{"data/"})); got != 0 {
		t.Errorf("a folder beyond the limit has %d files to compare", got)
	}
}

// Rules: WORK-8.20
func TestOnlySmallOrdinaryFilesAreRead(t *testing.T) {
	w := &Worktree{top: t.TempDir()}
	for name, size := range map[string]int{"small": commits.MaxComparedBytes, "large": commits.MaxComparedBytes + 1, "mail.db": 10} {
		mustSucceed(t, os.WriteFile(w.pathOf(name), make([]byte, size), 0o600))
		mustSucceed(t, os.Symlink(name, w.pathOf("link-to-"+name)))
	}
	mustSucceed(t, syscall.Mkfifo(w.pathOf("pipe"), 0o600))
	database := []fs.FileInfo{identityOf(w.pathOf("mail.db"))}

	for name, want := range map[string]bool{
		"small": true, "link-to-small": true,
		"large": false, "mail.db": false, "link-to-mail.db": false, "pipe": false, "missing": false, ".": false,
	} {
		if isRead := readSmall(w.pathOf(name), database) != nil; isRead != want {
			t.Errorf("%s: read: %v", name, isRead)
		}
	}
}
