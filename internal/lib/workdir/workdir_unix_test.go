//go:build unix

package workdir

import (
	"os"
	"path/filepath"
	"testing"
)

// Rules: OUT-15.25
func TestFolderCountsUntilItIsMovedOrReplaced(t *testing.T) {
	path, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(path)
	folder := Current()
	t.Chdir(t.TempDir())
	if relative, absolute := folder.Resolve("token"), folder.Resolve("/token"); relative != path+"/token" || absolute != "/token" {
		t.Errorf("the paths are %q and %q", relative, absolute)
	}
	if err := os.Rename(path, "old"); err != nil || folder.Dir() != "" {
		t.Errorf("after a move, the folder is %q: %v", folder.Dir(), err)
	}
	if err := os.Mkdir(path, 0o700); err != nil || folder.Resolve("token") != "token" {
		t.Errorf("after a replacement, the path is %q: %v", folder.Resolve("token"), err)
	}
}
