package settings

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

// What looks like ours and is not stays, in any event.
// Rules: SETUP-2.1
func TestOurHookIsRecognizedByItsCommand(t *testing.T) {
	for line, want := range map[string]bool{
		"/usr/bin/tundish pull --due --as a --hook codex":            true,
		"tundish pull x --as a --hook=codex --max-bytes 900":         true,
		`"/opt/my tools/tundish" pull --as a --hook codex`:           true,
		"env A=b /x/tundish --db /y pull --due --as a --hook codex":  true,
		"/usr/bin/tundish pull --due --as a --hook gemini":           false,
		"/usr/bin/tundish pull --due --as a":                         false,
		"/usr/bin/tundish publish --hook codex":                      false,
		"/usr/bin/tundish-old pull --hook codex":                     false,
		"echo 'tundish pull --hook codex'":                           false,
		"/usr/bin/tundish.exe pull --due --as a --hook codex --db x": true,
	} {
		if words, _ := shell.Split(line); isHookCommand(words, "codex") != want {
			t.Errorf("%s: ours is not %t", line, want)
		}
	}
}

// SETUP-2: a line of several commands is its author's.
// Rules: SETUP-2.1
func TestLineOfSeveralCommandsStays(t *testing.T) {
	for _, line := range []string{
		"/opt/notify done; tundish pull --due --as me --hook claude-code",
		"cd /x && tundish pull --due --as me --hook claude-code",
		"tundish pull --due --as me --hook claude-code | tee -a /tmp/log", "tundish pull --due --as me --hook claude-code &",
		"(tundish pull --due --as me --hook claude-code)", `tundish pull --as "$(id -un)" --due --hook claude-code`,
		"tundish pull --as `id -un` --due --hook claude-code", "date\ntundish pull --due --as me --hook claude-code",
	} {
		d := newDesk(t, "claude-code")
		before := []byte(`{"hooks": {"Stop": [{"hooks": [{"type": "command", "command": ` + domain.JSON(line) + `}]}]}}` + "\n")
		d.write(t, before)
		if c := d.init(t, "ann"); c.EarlierSubscriber != "" || c.Backup == "" || !bytes.Contains(d.read(t), []byte(domain.JSON(line))) {
			t.Errorf("%q: the change is\n%s", line, c.Diff())
		}
		d.inPlace(t, "ann")
		d.remove(t)
		d.same(t, before)
	}
	for _, line := range []string{
		"tundish pull --due --as me --hook claude-code 2>&1", `'/opt/a;b (c)&/tundish' pull --due --as me --hook claude-code`,
		`"/opt/a|b/tundish" pull --as a\;b --hook claude-code`, "tundish pull --due --as '$(x)`' --hook claude-code 2>/dev/null",
	} {
		if _, compound := shell.Split(line); compound {
			t.Errorf("%q counts as several commands", line)
		}
	}
}

// Rules: SETUP-2.1
func TestCommandLineSplitsBackIntoItsWords(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		words := rapid.SliceOfN(rapid.StringN(0, 12, -1), 1, 6).Draw(r, "words")
		if got, _ := shell.Split(shell.Join(words...)); !slices.Equal(got, words) {
			r.Fatalf("%q becomes %q", words, got)
		}
	})
}

// A file that cannot be understood stays as it is, and the error says
// where.
// Rules: SETUP-7.1
func TestBrokenFilesStay(t *testing.T) {
	paths, err := filepath.Glob("testdata/broken/*")
	if err != nil || len(paths) == 0 {
		t.Fatal(paths, err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, host := range Names() {
			if hasScript(host) || (filepath.Ext(path) == ".yml") != (host == "gaff") {
				continue
			}
			if filepath.Base(path) == "twice.json" && host != "codex" {
				continue // hosts in JavaScript take the last one (SES-16)
			}
			t.Run(filepath.Base(path)+"/"+host, func(t *testing.T) {
				d := newDesk(t, host)
				d.write(t, text)
				_, err := d.plan(d.place, d.words("ann"))
				var place *edit.PositionError
				if !errors.As(err, &place) || place.Line < 1 || place.Path != d.path || domain.CodeOf(err) != domain.Invalid {
					t.Errorf("the error is %v", err)
				}
				if _, err := d.planRemoval(); !errors.As(err, &place) {
					t.Errorf("the error of removing is %v", err)
				}
				if r := d.check(d.place, ""); r.InPlace || r.Delivers || len(r.Findings) != 1 {
					t.Errorf("the report is %+v", r)
				}
				d.same(t, text)
			})
		}
	}
}

// A plugin of the same name that is somebody else's stays.
// Rules: SETUP-7.2
func TestForeignPluginStays(t *testing.T) {
	d := newDesk(t, "opencode")
	text := []byte("export const Mine = async () => ({})\n")
	d.write(t, text)
	if _, err := d.plan(d.place, d.words("ann")); err == nil || !strings.Contains(err.Error(), d.path) {
		t.Errorf("the error is %v", err)
	}
	d.same(t, text)
}

// A link stays a link, its file keeps its mode, and only its folder gets
// the copy.
// Rules: SETUP-4.1, SETUP-4.2
func TestLinksAndModesAreKept(t *testing.T) {
	d := newDesk(t, "claude-code")
	file := filepath.Join(d.place.Home, "dotfiles", "claude.json")
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	before := []byte("{\n  \"a\": 1\n}\n")
	if err := os.WriteFile(file, before, 0o640); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("../dotfiles/claude.json", d.path); err != nil {
		t.Fatal(err)
	}
	look := func() (string, fs.FileMode) {
		to, err := os.Readlink(d.path)
		if err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		return to, info.Mode().Perm()
	}
	for range 2 {
		c := d.init(t, "ann")
		if to, mode := look(); to != "../dotfiles/claude.json" || mode != 0o640 {
			t.Errorf("the link leads to %s, the mode is %o", to, mode)
		}
		info, err := os.Stat(file + ".before-tundish")
		if err != nil || c.Backup != file+".before-tundish" || info.Mode().Perm() != 0o640 {
			t.Errorf("the copy %q: %v, %v", c.Backup, info, err)
		}
		d.remove(t)
		if to, mode := look(); to != "../dotfiles/claude.json" || mode != 0o640 {
			t.Errorf("the link leads to %s, the mode is %o", to, mode)
		}
	}
	d.same(t, before)
}

// The copy is of the file without hooks of ours, whatever was tried
// before; a copy that a crash left behind does no harm.
// Rules: SETUP-4.1, SETUP-4.2
func TestCopyHasNoHooksOfOursEvenAfterACrash(t *testing.T) {
	for _, host := range []string{"claude-code", "gaff"} {
		t.Run(host, func(t *testing.T) {
			d := newDesk(t, host)
			before := samples(t, host)[map[string]string{"claude-code": "settings.json", "gaff": "one.yml"}[host]]
			d.write(t, before)
			if err := os.WriteFile(d.path+".before-tundish", before, 0o600); err != nil { // and then it died
				t.Fatal(err)
			}
			if c, err := d.planRemoval(); err != nil || c.IsEmpty() {
				t.Fatalf("the copy is not noticed: %v", err)
			}
			d.init(t, "ann")
			d.remove(t)
			d.same(t, before)

			if err := os.WriteFile(d.path+".before-tundish", before, 0o600); err != nil {
				t.Fatal(err)
			}
			d.remove(t)
			d.same(t, before)

			if err := os.WriteFile(d.path+".before-tundish", []byte("{}\n"), 0o600); err != nil { // of long ago
				t.Fatal(err)
			}
			d.init(t, "ann")
			d.remove(t)
			d.same(t, before)
		})
	}
}

// What somebody else writes between the plan and the change is kept.
// Rules: SETUP-4.3
func TestFileChangedAfterThePlanIsKept(t *testing.T) {
	d := newDesk(t, "gemini")
	d.write(t, []byte("{}\n"))
	c, err := d.plan(d.place, d.words("ann"))
	if err != nil {
		t.Fatal(err)
	}
	d.write(t, []byte("{\"a\": 1}\n"))
	if err := c.Apply(); err == nil || !strings.Contains(err.Error(), "meanwhile") {
		t.Errorf("the error is %v", err)
	}
	d.same(t, []byte("{\"a\": 1}\n"))
}

// Gaff wants its file private, and gives back the mode that was.
// Rules: SETUP-1.4, SETUP-5.1
func TestGaffFileIsPrivate(t *testing.T) {
	d := newDesk(t, "gaff")
	mode := func() fs.FileMode {
		info, err := os.Stat(d.path)
		if err != nil {
			t.Fatal(err)
		}
		return info.Mode().Perm()
	}
	d.init(t, "ann")
	if mode() != 0o600 {
		t.Errorf("a new file has mode %o", mode())
	}
	d.remove(t)
	d.write(t, []byte("handlers:\n"))
	if err := os.Chmod(d.path, 0o644); err != nil {
		t.Fatal(err)
	}
	if c := d.init(t, "ann"); mode() != 0o600 {
		t.Errorf("the file has mode %o; %v", mode(), c)
	}
	if d.remove(t); mode() != 0o644 {
		t.Errorf("the file has mode %o", mode())
	}
}

// Two of ours at one event become one.
// Rules: SETUP-3.2
func TestRepeatedHooksBecomeOne(t *testing.T) {
	d := newDesk(t, "cursor")
	d.write(t, []byte(`{"version": 1, "hooks": {"stop": [
  {"command": "tundish pull --due --as x --hook cursor"}, {"command": "mine"},
  {"command": "/a/tundish pull --due --as y --hook cursor", "timeout": 3}]}}`))
	if c := d.init(t, "ann"); c.EarlierSubscriber != "x" {
		t.Errorf("it was %q", c.EarlierSubscriber)
	}
	d.inPlace(t, "ann")
	if !bytes.Contains(d.read(t), []byte(`{"command": "mine"}`)) {
		t.Errorf("another's hook is gone:\n%s", d.read(t))
	}
	d.remove(t)
	want := `{"version": 1, "hooks": {"stop": [ {"command": "mine"}]}}`
	if got := string(d.read(t)); strings.Join(strings.Fields(got), " ") != strings.Join(strings.Fields(want), " ") {
		t.Errorf("what is left is %s", got)
	}
}
