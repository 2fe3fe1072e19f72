package settings

import (
	"bytes"
	"runtime"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

// A hook without a guard, as the first release wrote it, is found and gets one.
// Rules: SETUP-1.7
func TestHooksGetTheGuard(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no guard")
	}
	for _, host := range Names() {
		d := newDesk(t, host)
		if _, is := d.host.hookFile.editor.(jsonHooks); !is {
			continue // it refuses no prompt
		}
		d.init(t, "ann")
		fresh := d.read(t)
		bare := bytes.ReplaceAll(fresh, []byte(strings.Trim(domain.JSON(shell.Join(pullGuard()...)), `"`)+" "), nil)
		d.write(t, bare)
		d.inPlace(t, "ann")
		if r := d.check(d.place, "ann"); !r.InPlace || strings.Count(says(r, Note), "passes exit code 2 on") != 1 {
			t.Errorf("%s: the report is %+v", host, r)
		}
		d.init(t, "ann")
		d.alone(t)
		if now := d.read(t); !bytes.Equal(now, fresh) {
			t.Errorf("%s: init makes\n%s", host, now)
		}
		if r := d.check(d.place, "ann"); strings.Contains(says(r, Note), "exit code") {
			t.Errorf("%s: the report is %+v", host, r)
		}
	}
}
