package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/domain/source"
)

// define gives the desk a version of sources.yml, and returns how often that has been parsed.
func (d desk) define(digest string, entries ...source.Source) (parsed *int) {
	parsed = new(int)
	d.Sources.ReadFile = func() source.File {
		return source.File{Digest: digest, Parse: func() ([]source.Source, error) { *parsed++; return entries, nil }}
	}
	return parsed
}

// Rules: SRC-4.1, SRC-4.5
func TestOnlyItsRecipientsStartASourceAndTheyParseTheFileOnce(t *testing.T) {
	d := newDesk(t)
	due := func(s *Record) string { return strings.Join(d.Sources.Tend(t.Context(), s, time.Hour), " ") }
	app := &Record{Name: "app.claude", Role: "claude"}
	if d.is(due(app), ""); d.Records.Used() {
		t.Error("without a file, something is stored")
	}
	own := source.Source{Name: "own", To: "app.claude", Every: 3600, Text: "Look."}
	parsed := d.define("1", own, source.Source{Name: "shared", To: "claude"}, source.Source{Name: "other", To: "blog.codex"})
	d.is(due(app), "own shared")
	d.is(due(&Record{Name: "blog.codex", Role: "codex"}), "other")
	if *parsed != 1 {
		t.Errorf("the file was parsed %d times", *parsed)
	}

	runner, err := d.Sources.Runner("own", nil)
	d.must(err)
	_, err = runner.Run(t.Context(), d.inbox, true)
	d.must(err)
	d.is(due(app), "shared")
	d.define("2", own)
	d.is(due(app), "")
	own.Text = "Look again."
	d.define("3", own)
	d.is(due(app), "own")

	for _, damaged := range []string{"", "own\tapp.claude\n3", "own\tapp"} {
		d.must(os.WriteFile(filepath.Join(d.Records.Folder(), "sources"), []byte(damaged), 0o600))
		d.is(due(app), "own")
	}
}

// Rules: SRC-6.2
func TestAMissingWaiterNotifiesIfASourceWaitsForIt(t *testing.T) {
	d := newDesk(t)
	d.clock.now = time.Now()
	w := d.start("claude-code", d.clone("app", "me/app", "fix"))
	w.hook.Launch.WaiterArgs = func() []string { return []string{"wake"} }
	w.fire("SessionStart")
	w.fire("Stop")
	d.clock.sleep(time.Minute)
	for to, want := range map[string]int{"blog.claude": 0, "app.claude": 1} {
		d.define(to, source.Source{Name: "issues", To: to})
		if got := len(d.Unreachable(t.Context(), d.inbox, d.clock.Now())); got != want {
			t.Errorf("with a source for %s, %d sessions notify", to, got)
		}
	}
}
