//go:build linux

package hosttest_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// TestReleasedHooksStillDeliverAndWake has the files that `init HOST --as agent --wake` of commit
// 8954868 wrote. With today's program they still deliver, also without a terminal, and wake.
func TestReleasedHooksStillDeliverAndWake(t *testing.T) {
	t.Parallel()
	released := slices.DeleteFunc(named(), func(h agent) bool { return h == pi{} || h == opencode2{} })
	each(t, released, func(t *testing.T, h agent) {
		r := newRun(t, h)
		written, err := txtar.ParseFile(filepath.Join("testdata", "released", h.name()+".txtar"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range written.Files {
			r.write(filepath.Join(r.home, file.Name), strings.ReplaceAll(string(file.Data), "/usr/local/bin", r.bin))
		}
		r.tundish("send", who, "MAIL-first")
		r.execute(h.command(r, event{}))
		if !r.model.has("MAIL-first") {
			t.Error("the run without a terminal got no mail")
		}
		r.open(h, "app", who).gets("MAIL-second")
	})
}
