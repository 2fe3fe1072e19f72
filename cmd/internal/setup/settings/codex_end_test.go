package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// trustInCodex lets Codex trust tundish's hooks as they are now.
func (d desk) trustInCodex(t *testing.T) {
	t.Helper()
	found, err := d.host.hookFile.editor.find(d.read(t))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, h := range found {
		fmt.Fprintf(&text, "[hooks.state.%q]\ntrusted_hash = %q\n", fmt.Sprintf("%s:%s:%d:%d", d.path, snakeCase(h.event), h.entryIndex, h.handlerIndex), codexHash(h))
	}
	if err := os.WriteFile(filepath.Join(codexHome(d.place), "config.toml"), []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Rules: SES-8.6
func TestCodexDeliversWithoutATrustedEndHook(t *testing.T) {
	d := newDesk(t, "codex")
	words := d.host.Command(program(t, d), "ann")
	install := func() { applied(t, func() (*Change, error) { return d.plan(d.place, words) }) }
	deliversWithNote := func(note string) {
		t.Helper()
		if r := d.check(d.place, ""); !r.Delivers || !strings.Contains(says(r, Note), note) {
			t.Errorf("want a hook that delivers, and the note %q: %+v", note, r)
		}
	}

	install()
	doc, err := edit.ParseJSON(d.read(t))
	if err != nil {
		t.Fatal(err)
	}
	hooks := edit.Member(doc.Root, "hooks")
	doc.Remove(hooks, edit.Index(hooks, host.EndEvent)) // as an earlier release wrote the file
	d.write(t, doc.Text())
	d.trustInCodex(t)
	deliversWithNote("no hook of tundish at SessionEnd")

	install() // the other hooks must keep their places and hashes
	deliversWithNote("Codex skips the hook at SessionEnd")

	d.trustInCodex(t)
	if notes := says(d.check(d.place, ""), Note); strings.Contains(notes, host.EndEvent) {
		t.Errorf("all hooks are trusted, and yet: %s", notes)
	}
}
