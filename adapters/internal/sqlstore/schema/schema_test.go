package schema

import (
	"fmt"
	"io/fs"
	"slices"
	"testing"
)

// A file with a misspelled part, or with a number above Latest, would never run.
func TestEveryFileBelongsToAPartAndAVersion(t *testing.T) {
	unused, err := fs.Glob(files, "*")
	if err != nil {
		t.Fatal(err)
	}

	for version := int64(First); version <= Latest; version++ {
		before := len(unused)
		for _, part := range Parts() {
			unused = slices.DeleteFunc(unused, func(name string) bool { return name == fmt.Sprintf("%04d_%s.sql", version, part) })
		}
		if len(unused) == before {
			t.Errorf("version %d has no file", version)
		}
	}
	if len(unused) > 0 {
		t.Errorf("no migration runs %q", unused)
	}
}
