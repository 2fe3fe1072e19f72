package postgres_test

import (
	"fmt"
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
)

// nextRelease returns the schema of a later release that has one more migration, and leaves today's programs running.
func nextRelease(t *testing.T, migration string) schema.Release {
	t.Helper()
	release := schema.Current()
	release.Version++
	files := fstest.MapFS{fmt.Sprintf("%04d.sql", release.Version): {Data: []byte(migration)}}
	err := fs.WalkDir(release.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(release.Files, name)
		files[name] = &fstest.MapFile{Data: data}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	release.Files = files
	return release
}
