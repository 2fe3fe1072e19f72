package porttest

import (
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func versionTopics() []topic {
	return []topic{
		{"a commit changes the version", testVersion},
		{"the content changes at a restore", testContent},
	}
}

func testVersion(t *testing.T, f Factory) {
	s := newSite(t, f)
	version := func() (v any) {
		s.view(func(r storage.Reader) { v = one(r.Version()) })
		return v
	}

	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	for name, store := range map[string]storage.Store{"the same store": s.store, "another store": s.another()} {
		before := version()
		s.updateOn(store, func(w storage.Writer) { fill(w, "q", 1) })
		if before != nil && before == version() {
			t.Errorf("the version is still %v after a commit of %s", before, name)
		}
	}
}

func testContent(t *testing.T, f Factory) {
	s := newSite(t, f)
	content := func() (c any) {
		s.view(func(r storage.Reader) { c = one(r.Content()) })
		return c
	}

	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	before := content()
	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	if after := content(); after != before {
		t.Errorf("an insert has changed the content from %v to %v", before, after)
	}

	file := s.store.Capabilities().File
	if file == nil {
		return
	}
	path := filepath.Join(t.TempDir(), "backup")
	if _, err := file.Backup(t.Context(), path, false); err != nil {
		t.Fatalf("Backup: %v", err)
	}
	s.update(func(w storage.Writer) { fill(w, "q", 1) })
	if _, err := file.Restore(t.Context(), path, outbox.Hold{Reason: "restored", Since: moment(0)}); err != nil {
		t.Fatalf("Restore: %v", err)
	}

	s.view(func(r storage.Reader) { same(t, "items after the restore", one(r.Count("q")), 2) })
	if content() == before {
		t.Errorf("the content is still %v after a restore", before)
	}
}
