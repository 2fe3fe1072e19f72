//go:build unix

package home

import (
	"os"
	"path/filepath"
	"testing"
)

// folders returns a folder with the folders app and App. They are one on a disk that ignores case.
func folders(t *testing.T) (root string, ignoresCase bool) {
	t.Helper()
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(root+"/app", 0o700); err != nil {
		t.Fatal(err)
	}
	return root, os.IsExist(os.Mkdir(root+"/App", 0o700))
}

func link(t *testing.T, target, path string) {
	t.Helper()
	if err := os.Symlink(target, path); err != nil {
		t.Fatal(err)
	}
}

// Rules: SES-10.3
func TestTheWorkingFolderGetsTheCaseOfTheDisk(t *testing.T) {
	root, _ := folders(t)
	link(t, "app", root+"/link")
	link(t, "App", root+"/typed-link")
	t.Chdir(root + "/app")

	for typed, want := range map[string]string{"app": "app", "App": "app", "link": "link", "typed-link": "app"} {
		t.Setenv("PWD", filepath.Join(root, typed))
		CorrectWorkingFolder()
		if got := os.Getenv("PWD"); got != filepath.Join(root, want) {
			t.Errorf("after cd %s, PWD is %s, want %s", typed, got, want)
		}
	}
}

// Rules: SES-10.3
func TestTwoSpellingsAreOneFolderOnlyIfTheDiskSaysSo(t *testing.T) {
	root, ignoresCase := folders(t)
	if got := SameFolder(root+"/app", root+"/App"); got != ignoresCase {
		t.Errorf("app and App are one folder: %t, want %t", got, ignoresCase)
	}
	if !ignoresCase {
		link(t, "app", root+"/APP") // in place of such a disk
	}
	if !SameFolder(root+"/app", root+"/APP") || !SameFolder(root+"/gone", root+"/gone") || SameFolder(root+"/gone", root+"/Gone") {
		t.Error("a folder is not recognized, or a missing one is")
	}
}
