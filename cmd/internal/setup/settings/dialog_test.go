package settings

import (
	"bytes"
	"strings"
	"testing"
)

// Rules: SEE-3.2
func TestCheckSaysIfPromptsOfCodexGoUnseen(t *testing.T) {
	d := newDesk(t, "codex")
	d.init(t, "ann")
	d.write(t, bytes.ReplaceAll(d.read(t), []byte(d.host.Sessions.DialogEvent), []byte("PreCompact")))
	if r := d.check(d.place, ""); !r.InPlace || !strings.Contains(says(r, Note), "nothing tells you of a permission prompt") {
		t.Errorf("%+v", r)
	}
	if f := codexSkippedHooks("hooks.json", codexConfig{}, []hook{{event: d.host.Sessions.DialogEvent}}); len(f) != 1 || f[0].State != Note {
		t.Errorf("%+v", f)
	}
}
