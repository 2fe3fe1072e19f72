package session

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/source"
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
	_, err = runner.Run(t.Context(), d.withInbox, true)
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
	d.clock.followMachine()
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

func (d desk) withInbox(_ context.Context, do func(*app.Internal) error) error { return do(d.inbox) }

// Rules: SRC-5.2, SRC-5.5
func TestARunFailsWithoutItsDatabaseOrItsEntry(t *testing.T) {
	d := newDesk(t)
	d.define("1", source.Source{Name: "issues", To: "app.claude", Every: 3600, Command: []string{"list"}})
	file := d.Sources.ReadFile()
	d.Sources.ReadFile = func() source.File { return file }
	runner, err := d.Sources.Runner("issues", nil)
	d.must(err)
	_, err = runner.Run(t.Context(), func(context.Context, func(*app.Internal) error) error { return errors.New("no database") }, true)
	if runs := d.Records.SourceSchedule().Of("issues"); err == nil || runs.Error != "no database" || runs.IsDue(time.Now().Unix()) {
		t.Errorf("%v: %+v", err, runs)
	}

	runner.Output = func(context.Context) ([]byte, error) { file = source.File{}; return []byte("late"), nil }
	if id, err := runner.Run(t.Context(), d.withInbox, false); id != 0 || err == nil {
		t.Errorf("the removed source has sent %d: %v", id, err)
	}
}

// Rules: SRC-2.4
func TestSourcesLeaveHalfOfTheWakeUpsToOtherMail(t *testing.T) {
	d := newDesk(t)
	d.clock.followMachine()
	w := d.claude(d.clone("app", "me/app", "fix"), "app.claude")
	d.isEmpty(w.woken())
	wasWoken := func(times int) {
		for range times {
			d.must(w.waiter.SaveWakeUp(d.clock.Now()))
		}
	}
	report := func(text string) {
		sender := "source:issues"
		_, err := d.inbox.Publish(t.Context(), app.Message{Queue: "mail:app.claude", Key: &sender, Payload: inbox.Message{From: sender, Text: text}.JSON()})
		d.must(err)
	}
	wasWoken(rules.MaxWakesForSources - 1)
	report("First.")
	d.has(w.woken(), "First.")
	w.fire("Stop")
	report("Second.")
	d.isEmpty(w.woken())

	overview, err := d.inbox.FilteredOverview(t.Context())
	d.must(err)
	if blocked := d.BlockedSessions(t.Context(), overview, d.clock.Now()); len(blocked) > 0 {
		t.Errorf("without a source, status says %+v", blocked)
	}
	d.define("one", source.Source{Name: "issues", To: "app.claude"})
	if blocked := d.BlockedSessions(t.Context(), overview, d.clock.Now()); len(blocked) != 1 || blocked[0].Reason != rules.SourcesLimit {
		t.Errorf("status says %+v", blocked)
	}
	if coming := d.Availability(t.Context(), d.inbox, w.waiter.session, d.clock.Now()).Mail; len(coming) > 0 {
		t.Errorf("%d items are said to wake the session", len(coming))
	}

	d.send("app.claude", "Urgent.")
	mail := w.woken()
	d.has(mail, "Urgent.")
	d.has(mail, "Second.")
	w.fire("Stop")
	report("Third.")
	d.isEmpty(w.woken())
	d.clock.sleep(time.Hour)
	d.has(w.woken(), "Third.")
}

// Rules: SRC-6.3, SRC-7.1
func TestASourceThatNothingStartsIsStalledUnlessItsSessionIsClosed(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "fix"), "app.claude")
	expect := func(to string, want source.Recipient) {
		t.Helper()
		d.define(to, source.Source{Name: "issues", To: to})
		if all, err := d.Sources.List(); err != nil || all[0].Recipient != want || all[0].IsStalled != (want == source.Open || want == source.Unknown) {
			t.Errorf("%s: %+v, %v", to, all, err)
		}
	}
	expect("app.claude", source.Open)
	expect("app.claud", source.Unknown)
	w.status(`{"status":"busy"}`)
	expect("app.claude", source.Working)
	w.kill()
	expect("app.claude", source.Closed)
	d.Sweep(t.Context(), d.inbox)
	expect("app.claude", source.Closed)
}
