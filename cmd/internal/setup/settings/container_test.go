package settings

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// Rules: SES-16.4
func TestHooksAreSilentWithoutTheProgram(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no guard")
	}
	t.Setenv("PATH", t.TempDir())
	for _, host := range []string{"claude-code", "codex", "gemini", "cursor", "copilot"} {
		for _, who := range []string{"", "ann"} {
			d := newDesk(t, host)
			d.waking().init(t, who)
			found, err := d.host.hookFile.editor.find(d.read(t))
			if err != nil || len(found) == 0 {
				t.Fatalf("%s has %d hooks: %v", host, len(found), err)
			}
			for _, at := range found {
				if out, err := exec.Command("/bin/sh", "-c", at.command).CombinedOutput(); err != nil || len(out) > 0 {
					t.Errorf("%s: %v\n%s", at.command, err, out)
				}
			}
			if r := d.check(d.place, who); r.Delivers || !strings.Contains(says(r, Bad), "which does not exist") {
				t.Errorf("%s: the report is %+v", host, r)
			}
		}
	}
}

// container returns a desk with another home folder and the same settings.
func (d desk) container(t *testing.T) desk {
	t.Helper()
	shared := d.host.userFolder(d.place)
	d.place.Home = t.TempDir()
	if err := os.Symlink(shared, d.host.userFolder(d.place)); err != nil {
		t.Skip(err)
	}
	return d
}

// inbox returns an inbox in the desk's home folder.
func (d desk) inbox() Inbox {
	return Inbox{Binary: "/bin/sh", Folder: filepath.Join(d.place.Home, "mail")}
}

func (d desk) disallow(t *testing.T) {
	t.Helper()
	changes, err := d.host.PlanDisallow(d.place, nil)
	applyAll(t, changes, err)
}

// answers fails unless --allow holds for the desk, and nothing stops an answer.
func (d desk) answers(t *testing.T) {
	t.Helper()
	if found := d.host.Obstacles(d.place, d.inbox(), ""); len(found) > 0 || !d.host.Allowed(d.place) {
		t.Errorf("agents in %s may not answer: %v", d.place.Home, found)
	}
}

// Rules: SES-16.5
func TestMachinesShareTheSettingsOfAllow(t *testing.T) {
	for _, host := range []string{"claude-code", "codex", "gemini"} {
		for i, name := range []string{"the host leaves first", "the container leaves first"} {
			t.Run(host+"/"+name, func(t *testing.T) {
				d := newDesk(t, host)
				d.waking().init(t, "")
				before := d.host.permissionsText(d.place)
				both := []desk{d, d.container(t)}
				for _, d := range both {
					d.allow(t, d.inbox())
				}
				for _, d := range both {
					if d.answers(t); d.allow(t, d.inbox()) {
						t.Error("a second run changes something")
					}
				}
				first, last := both[i], both[1-i]
				first.disallow(t)
				last.answers(t)
				if text := d.host.permissionsText(d.place); bytes.Contains(text, []byte(first.inbox().Folder)) || first.host.Allowed(first.place) {
					t.Errorf("%s is still allowed:\n%s", first.place.Home, text)
				}
				last.disallow(t)
				if text := d.host.permissionsText(d.place); !bytes.Equal(text, before) || d.host.receipts(d.place) != nil {
					t.Errorf("something is left:\n%s", text)
				}
			})
		}
	}
}

// Rules: SES-16.5
func TestReceiptOfAnEarlierReleaseStillCounts(t *testing.T) {
	d := newDesk(t, "claude-code")
	d.allow(t, d.inbox())
	path := d.host.receiptPath(d.place)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text, _, _ = bytes.Cut(text, []byte(`,"home":`))
	desk{path: path}.write(t, append(text, "}}"...))

	other := d.container(t)
	other.allow(t, other.inbox())
	other.removeAll(t)
	d.answers(t)
	if d.removeAll(t); bytes.Contains(d.read(t), []byte("tundish")) || d.host.receipts(d.place) != nil {
		t.Errorf("something is left:\n%s", d.read(t))
	}
}
