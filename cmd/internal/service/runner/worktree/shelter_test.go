//go:build unix

package worktree

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/commits"
)

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Rules: WORK-8.13
func TestShelterDropsOnlyWhatACommitHas(t *testing.T) {
	const (
		emptyInSHA1   = "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391"
		emptyInSHA256 = "473a0f4c3be8a93681a267e3b1e9a7dcda1185436fe141f7749120a303721813"
	)
	for _, c := range []struct {
		content string
		change  commits.Change
		isKept  bool
	}{
		{change: commits.Change{New: commits.Entry{Object: emptyInSHA1}}},
		{change: commits.Change{Old: commits.Entry{Object: emptyInSHA256}}},
		{content: "\r", change: commits.Change{New: commits.Entry{Object: emptyInSHA1}}, isKept: true},
	} {
		top := t.TempDir()
		mustSucceed(t, os.WriteFile(filepath.Join(top, "file"), []byte(c.content), 0o600))
		s, err := newShelter(top, t.TempDir(), "1-abc")
		mustSucceed(t, err)

		c.change.Path = "file"
		mustSucceed(t, s.vacate([]commits.Change{c.change}))
		s.dropCommitted([]commits.Change{c.change})
		if place := s.close(); (place != "") != c.isKept {
			t.Errorf("%+v: the place is %q", c, place)
		}
	}
}

// Rules: WORK-8.13
func TestShelterTakesALinkAndNotWhatItLeadsTo(t *testing.T) {
	top, outside := t.TempDir(), t.TempDir()
	mustSucceed(t, os.WriteFile(filepath.Join(outside, "file"), nil, 0o600))
	mustSucceed(t, os.Symlink(outside, filepath.Join(top, "folder")))
	s, err := newShelter(top, t.TempDir(), "1-abc")
	mustSucceed(t, err)

	changes := []commits.Change{{Path: "folder/file", Old: commits.Entry{Object: "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391"}}}
	mustSucceed(t, s.vacate(changes))
	s.dropCommitted(changes)
	if !isMissing(filepath.Join(top, "folder")) || isMissing(filepath.Join(outside, "file")) {
		t.Error("the link has stayed, or the file behind it is gone")
	}
}

// Rules: WORK-8.13
func TestSheltersOfOneNameHaveFoldersOfTheirOwn(t *testing.T) {
	parent := t.TempDir()
	first, err := newShelter("", parent, "1-abc")
	mustSucceed(t, err)
	second, err := newShelter("", parent, "1-abc")
	mustSucceed(t, err)

	if first.folder == second.folder {
		t.Errorf("both use %s", first.folder)
	}
}

// Rules: WORK-8.13
func TestCopyForAnotherDiskKeepsContentAndLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	mustSucceed(t, os.WriteFile("file", []byte("mine"), 0o600))
	mustSucceed(t, os.Symlink("file", "link"))
	mustSucceed(t, copyFile("file", "file2"))
	mustSucceed(t, copyFile("link", "link2"))

	content, _ := os.ReadFile("file2")
	target, _ := os.Readlink("link2")
	if string(content) != "mine" || target != "file" {
		t.Errorf("got the content %q and the target %q", content, target)
	}
}

// Rules: WORK-8.13
func TestAFileThatCannotBeShelteredStaysWithAnError(t *testing.T) {
	top, parent := t.TempDir(), t.TempDir()
	mustSucceed(t, os.Mkdir(filepath.Join(top, "notes"), 0o700))
	file := filepath.Join(top, "notes", "today")
	mustSucceed(t, os.WriteFile(file, []byte("mine"), 0o600))

	s, err := newShelter(top, parent, "job")
	mustSucceed(t, err)
	mustSucceed(t, os.WriteFile(filepath.Join(s.folder, "notes"), nil, 0o600)) // it takes the place of the folder

	for _, path := range []string{"notes/today", strings.Repeat("long", 100)} {
		if err := s.vacate([]commits.Change{{Path: path}}); err == nil || len(s.moved) > 0 {
			t.Errorf("for %.20s, got the error %v, and moved %q", path, err, s.moved)
		}
	}
	if content, err := os.ReadFile(file); string(content) != "mine" {
		t.Errorf("the file has %q, with the error %v", content, err)
	}
}

func TestFilesThatCannotBeReadOrWrittenGiveTheirError(t *testing.T) {
	folder := t.TempDir()
	file, missing, target := filepath.Join(folder, "file"), filepath.Join(folder, "missing"), filepath.Join(folder, "copy")
	mustSucceed(t, os.WriteFile(file, []byte("mine"), 0o600))
	_, errOfObject := objectOf(missing, 40)

	for name, c := range map[string]struct{ got, want error }{
		"the id of a missing file":     {errOfObject, fs.ErrNotExist},
		"a copy of a missing file":     {copyFile(missing, target), fs.ErrNotExist},
		"a copy of a folder":           {copyFile(folder, target), fs.ErrInvalid},
		"a copy over a file":           {copyFile(file, file), fs.ErrExist},
		"an index below a file":        {copyIndex(filepath.Join(file, "index"), target), syscall.ENOTDIR},
		"an index that is a folder":    {copyIndex(folder, target), syscall.EISDIR},
		"an index in a missing folder": {copyIndex(file, filepath.Join(missing, "index")), fs.ErrNotExist},
	} {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
	if !isMissing(target) {
		t.Error("a copy that has failed has left a file")
	}
}
