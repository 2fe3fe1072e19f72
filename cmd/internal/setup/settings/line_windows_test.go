package settings

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

func TestWindowsWordsSurviveALine(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOfN(rapid.StringOf(rapid.RuneFrom([]rune("a \\'\"$`‘’“&;,@é/"))), 1, 4).Draw(t, "words")
		if got, compound := shell.Split(shell.Join(words...)); compound || !slices.Equal(got, words) {
			t.Fatalf("%s is read as %q", shell.Join(words...), got)
		}
	})
}

// Rules: WIN-1.1
func TestWindowsLinesRunInPowerShell(t *testing.T) {
	for program, want := range map[string]string{
		`C:\go\tundish.exe`:         `C:/go/tundish.exe pull --db "C:\a.db"`,
		`C:\Zoë O'Hara\tundish.exe`: `& "C:\Zoë O'Hara\tundish.exe" pull --db "C:\a.db"`,
		`C:\$it's\tundish.exe`:      `& 'C:\$it''s\tundish.exe' pull --db "C:\a.db"`,
	} {
		if got := shell.PowerShellLine([]string{program, "pull", "--db", `C:\a.db`}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// Rules: WIN-1.1
func TestWindowsInitRepairsAHookThatTheShellMisreads(t *testing.T) {
	program := filepath.Join(t.TempDir(), "tundish.exe")
	os.WriteFile(program, nil, 0o700)
	for host, line := range map[string]string{"claude-code": program, "gemini": `"` + program + `"`} {
		d := newDesk(t, host)
		d.write(t, []byte(`{"hooks":{"SessionStart":[{"hooks":[{"type":"command","command":`+domain.JSON(line+" pull --due --as ann --hook "+host)+`}]}]}}`))
		misread := func(f Finding) bool { return f.State == Bad && strings.Contains(f.What, "shell does not find") }
		if found := d.check(d.place, "").Findings; !slices.ContainsFunc(found, misread) {
			t.Errorf("%s: %+v", host, found)
		}
		applied(t, func() (*Change, error) { return d.plan(d.place, d.host.Command(program, "ann")) })
		if r := d.check(d.place, ""); !r.Delivers {
			t.Errorf("%s: %+v\n%s", host, r.Findings, d.read(t))
		}
	}
}

// Rules: WIN-2.1
func TestWindowsCodexIsSaidNotToWake(t *testing.T) {
	d := newDesk(t, "codex")
	d.init(t, "ann")
	said := func(f Finding) bool { return strings.Contains(f.What, "mail cannot wake Codex") }
	if r := d.check(d.place, ""); d.host.CanWake() || !slices.ContainsFunc(r.Findings, said) {
		t.Errorf("%+v", r.Findings)
	}
}
