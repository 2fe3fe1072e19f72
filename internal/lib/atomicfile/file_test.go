package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func write(t *testing.T, path string, o Options, text string) error {
	t.Helper()
	f, err := Create(path, o)
	if err != nil {
		return err
	}
	defer f.Discard()
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
	return f.Commit()
}

func names(t *testing.T, folder string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		all = append(all, entry.Name())
	}
	return all
}

func demand(t *testing.T, path, text string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != text {
		t.Errorf("%s holds %q, %v, want %q", path, got, err, text)
	}
}

// A file is new unless it may replace one, and nothing else stays in its folder.
// Rules: CARE-9.1
func TestFileAppearsWholeOrNotAtAll(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "f")
	if err := write(t, path, Options{}, "one"); err != nil {
		t.Fatal(err)
	}
	if err := write(t, path, Options{}, "two"); !errors.Is(err, fs.ErrExist) {
		t.Errorf("over another file: %v", err)
	}
	demand(t, path, "one")
	if err := write(t, path, Options{Replace: true}, "three"); err != nil {
		t.Fatal(err)
	}
	demand(t, path, "three")
	if got := names(t, folder); !slices.Equal(got, []string{"f"}) {
		t.Errorf("the folder holds %q", got)
	}
}

// A link stays, and the file that it names is written, as cp does it.
// Rules: CARE-9.1
func TestLinkStaysAndItsTargetIsWritten(t *testing.T) {
	folder := t.TempDir()
	target, link := filepath.Join(folder, "target"), filepath.Join(folder, "link")
	if err := os.Symlink("target", link); err != nil {
		t.Skip(err)
	}
	for _, text := range []string{"new", "newer"} {
		if err := write(t, link, Options{Replace: true}, text); err != nil {
			t.Fatal(err)
		}
		demand(t, target, text)
	}
	if to, err := os.Readlink(link); err != nil || to != "target" {
		t.Errorf("the link leads to %q, %v", to, err)
	}
}

// What nobody writes any more is found in its folder and from the place where it was
// noted; what somebody writes is not.
// Rules: CARE-9.2
func TestOnlyAbandonedFilesAreFound(t *testing.T) {
	home, away := t.TempDir(), t.TempDir()
	database := filepath.Join(home, "t.db")
	f, err := Create(filepath.Join(away, "copy.db"), Options{LinkBeside: database})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Discard()
	if got := Abandoned(database); len(got) > 0 {
		t.Errorf("somebody writes %q", got)
	}
	_ = f.Close() // as the end of a process does
	beside := database + ".123.part"
	for _, path := range []string{beside, beside + "-wal", database + ".part", database + ".x1.part", f.Name() + "-journal"} {
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := Abandoned(database)
	slices.Sort(got)
	want := []string{beside, beside + "-wal", f.Name(), f.Name() + "-journal", f.link}
	slices.Sort(want)
	if f.link == "" || !slices.Equal(got, want) {
		t.Errorf("abandoned are %q, want %q", got, want)
	}
}
