package sqltest

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// needs skips a test on Windows, which lacks something.
func needs(t *testing.T, what string) {
	t.Helper()
	if win.Is {
		t.Skip("Windows has no " + what)
	}
}

// needsLinks skips a test where a symbolic link cannot be made.
func needsLinks(t *testing.T) {
	t.Helper()
	link := filepath.Join(t.TempDir(), "link")
	_ = os.Symlink("target", link) // Wine reports success
	if _, err := os.Readlink(link); err != nil && win.Is {
		t.Skip("Wine has no symbolic links, and Windows only with a privilege")
	}
}

// hasMode reports whether a file has a mode, on a system that has modes.
func hasMode(t *testing.T, path string, want fs.FileMode) bool {
	t.Helper()
	return mode(t, path) == want || win.Is
}

func mode(t *testing.T, path string) fs.FileMode {
	t.Helper()
	info, err := os.Stat(path)
	must(t, err)
	return info.Mode()
}
