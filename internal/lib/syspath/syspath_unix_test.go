//go:build unix

package syspath

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// enterDeploy enters a new folder with the layout of a deploy, and returns its real path.
func enterDeploy(t *testing.T) string {
	t.Helper()
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)
	for _, folder := range []string{"shop/releases/1/bin", "shop/shared"} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for link, target := range map[string]string{
		"alias": "shop", "shop/current": "releases/1", "shop/data": "shared",
		"shop/releases/1/jobs.db": "../../shared/jobs.db", "shop/absolute.db": root + "/shop/current/../new.db",
	} {
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// Rules: CFG-3.5
func TestAbsLeavesTheRealFolderAndOtherwiseKeepsTheSpelling(t *testing.T) {
	root := enterDeploy(t)
	for _, row := range []struct{ from, path, want string }{
		{"shop/current", "../../shared/jobs.db", "shop/shared/jobs.db"},
		{"shop/current", "bin/../../new/a.db", "shop/releases/new/a.db"},
		{"shop/current", "./a.db", "shop/current/a.db"},
		{"shop/current", "..a.db", "shop/current/..a.db"},
		{"shop/current/bin", "../a.db", "shop/current/a.db"},
		{".", "shop/current/../a.db", "shop/releases/a.db"},
		{".", root + "/shop/current/..//", "shop/releases"},
		{".", "shop/current/missing/../../a.db", "shop/releases/a.db"},
		{".", "alias/data/../a.db", "alias/a.db"},
	} {
		t.Chdir(filepath.Join(root, row.from)) // this sets PWD, as a shell does
		if got, err := Abs(row.path); err != nil || got != filepath.Join(root, row.want) {
			t.Errorf("in %s, %s is %s (%v), want %s", row.from, row.path, got, err, row.want)
		}
	}
}

// Rules: CFG-3.5
func TestReadLinkStartsAtTheRealFolder(t *testing.T) {
	root := enterDeploy(t)
	for link, want := range map[string]string{
		"shop/current/jobs.db":         "shop/shared/jobs.db",
		"shop/current/../1/jobs.db":    "shop/shared/jobs.db",
		"alias/current":                "alias/releases/1",
		"shop/absolute.db":             root + "/shop/releases/new.db",
		root + "/shop/current/jobs.db": root + "/shop/shared/jobs.db",
	} {
		if got, err := ReadLink(link); err != nil || got != want {
			t.Errorf("%s leads to %s (%v), want %s", link, got, err, want)
		}
	}
	if target, err := ReadLink("shop"); err == nil {
		t.Errorf("a folder leads to %s", target)
	}
}

func TestJoinLeavesParentsToTheSystem(t *testing.T) {
	for _, row := range []struct{ folder, path, want string }{
		{"a/", "./b", "a/b"},
		{"a/", "../b", "a/../b"},
		{"a/..", "b", "a/../b"},
		{"/", "../b", "/../b"},
		{"", "../b", "../b"},
	} {
		if got := Join(row.folder, row.path); got != row.want {
			t.Errorf("%q and %q give %q, want %q", row.folder, row.path, got, row.want)
		}
	}
}

// Rules: CFG-3.5
func TestRandomWalksEndWhereTheSystemsDo(t *testing.T) {
	t.Chdir(filepath.Join(enterDeploy(t), "shop/current"))
	names := []string{"..", "..", ".", "", "alias", "shop", "current", "data", "releases", "1", "bin", "shared"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		path := "."
		for range 30 {
			next := path + "/" + names[random.IntN(len(names))]
			if _, err := os.Stat(next); err == nil {
				path = next
			}
		}

		got, err := Abs(path)
		if err != nil || !isSameFile(got, path) || strings.Contains(got, "..") {
			t.Fatalf("%s is %s (%v)", path, got, err)
		}
	}
}
