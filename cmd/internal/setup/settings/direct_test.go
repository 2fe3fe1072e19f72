package settings

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// TestWindowsClaudeGetsCommandAndArgs runs on every system.
// Rules: WIN-1.1
func TestWindowsClaudeGetsCommandAndArgs(t *testing.T) {
	for name, before := range samples(t, "claude-code") {
		d := newDesk(t, "claude-code")
		editor := d.host.hookFile.editor.(jsonHooks)
		editor.direct = true
		d.host.hookFile.editor = editor
		if d = d.waking(); before != nil {
			d.write(t, before)
		}
		d.init(t, "bob")
		if change := d.init(t, "ann"); change.EditedCopy != "" {
			t.Errorf("%s: the hooks count as edited", name)
		}
		_, found, _ := d.host.read(d.host.hookFile, d.place)
		waiter := found[slices.IndexFunc(found, func(at hook) bool { return isWakeCommand(at.words) })]
		var got struct {
			Command string
			Args    []string
		}
		json.Unmarshal([]byte(edit.Raw(waiter.handler)), &got)
		if got.Command != "/opt/my tools/tundish" || !slices.Equal(got.Args, []string{"wake", "claude-code", "--as", "ann", "--direct"}) {
			t.Errorf("%s: %+v", name, got)
		}
		if d.remove(t); !bytes.Equal(d.read(t), before) {
			t.Errorf("%s is now\n%s", name, d.read(t))
		}
	}
}
