package session

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Rules: SES-8.3
func TestASweepHoldsUntilSomethingChanges(t *testing.T) {
	d := newDesk(t)
	d.claude(d.clone("stays", "me/app", "main"), "stays.claude ")
	for name, change := range map[string]func(){
		"a host ended":    d.claude(d.clone("ends", "me/app", "one"), "ends.claude ").kill,
		"a session began": func() { d.claude(d.clone("new", "me/app", "two"), "new.claude ") },
		"a minute passed": func() {
			d.must(os.Chtimes(filepath.Join(d.Records.Folder(), "swept"), time.Time{}, time.Now().Add(-time.Minute)))
		},
	} {
		if d.Sweep(t.Context(), d.inbox); !d.Records.IsSweepCurrent() {
			t.Errorf("the sweep does not hold before %s", name)
		}
		if change(); d.Records.IsSweepCurrent() {
			t.Errorf("the sweep holds although %s", name)
		}
		d.Sweep(t.Context(), d.inbox)
	}
}
