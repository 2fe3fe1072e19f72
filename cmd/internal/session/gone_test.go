package session

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// closedWithMail leaves a closed session that has read one message, and deletes its folder.
func (d desk) closedWithMail(name string) {
	d.Helper()
	d.closedWithMailIn(d.Home, name)
}

func (d desk) closedWithMailIn(parent, name string) {
	d.Helper()
	folder := filepath.Join(parent, name)
	d.must(os.Mkdir(folder, 0o700))
	w := d.claude(folder, name+".claude ")
	d.send(name+".claude", "read letter")
	d.has(w.fire("Stop"), "read letter")
	w.kill()
	d.Sweep(d.Context(), d.inbox)
	d.must(os.Remove(folder))
}

// pass lets days go by for the inbox and the records. Then a session starts, which tidies up.
func (d desk) pass(days int) {
	d.Helper()
	span := time.Duration(days) * day
	d.clock.sleep(span)
	d.must(os.MkdirAll(filepath.Join(d.Home, "blog"), 0o700))
	for _, pattern := range []string{"closed/*", "gone/*", "tidied"} {
		files, _ := filepath.Glob(filepath.Join(d.Records.Folder(), pattern))
		for _, file := range files {
			info, err := os.Stat(file)
			d.must(err)
			d.must(os.Chtimes(file, time.Time{}, info.ModTime().Add(-span-time.Minute)))
		}
	}
	d.claude(filepath.Join(d.Home, "blog"), "blog.claude ").kill()
}

func (d desk) expectMessages(name string, want int) {
	d.Helper()
	count := 0
	d.must(d.inbox.List(d.Context(), app.List{Queue: "mail:" + name, Limit: -1}, func(app.ItemView) error {
		count++
		return nil
	}))
	if count != want {
		d.Fatalf("%s has %d messages, want %d", name, count, want)
	}
}

// expectRemovalIn checks the only reason that status gives for waiting mail.
func (d desk) expectRemovalIn(days int) {
	d.Helper()
	overview, err := d.inbox.Overview(d.Context())
	d.must(err)
	holds := d.BlockedSessions(d.Context(), overview, time.Now())
	if len(holds) != 1 || holds[0].Reason != rules.FolderGone || time.Until(holds[0].Until).Round(day) != time.Duration(days)*day {
		d.Fatalf("want a removal in %d days, got %+v", days, holds)
	}
}

// Rules: SES-8.7
func TestASessionIsRemoved30DaysAfterItsFolder(t *testing.T) {
	d := newDesk(t)
	d.closedWithMail("read")
	d.closedWithMail("unread")
	d.send("unread.claude", "letter")
	d.expectRemovalIn(30)

	d.pass(400) // nobody knows since when the folders have been gone
	d.pass(24)
	d.expectRemovalIn(6)
	d.pass(5)
	d.expectMessages("read.claude", 1)
	d.expectMessages("unread.claude", 2)

	d.pass(1)
	d.expectMessages("read.claude", 0)
	d.expectMessages("unread.claude", 0)
	agents, err := d.inbox.Agents(t.Context())
	if d.must(err); slices.ContainsFunc(agents, func(a app.Agent) bool { return a.Name == "unread.claude" }) {
		t.Errorf("the agents are %+v", agents)
	}
	if files, _ := filepath.Glob(filepath.Join(d.Records.Folder(), "gone/*")); len(files) > 0 || d.Records.ClosedAs("unread.claude") != nil {
		t.Errorf("records are left: %q", files)
	}
	d.claude(d.clone("other/unread", "me/app", "main"), "unread.claude ")
}

// Rules: SES-8.7
func TestALateMessagePostponesTheRemoval(t *testing.T) {
	d := newDesk(t)
	d.closedWithMail("app")
	d.pass(1)
	d.pass(28)
	d.send("app.claude", "late letter")

	d.pass(3)
	d.expectMessages("app.claude", 2)
	d.expectRemovalIn(4)
	d.pass(5)
	d.expectMessages("app.claude", 0)
}

// Rules: SES-8.7
func TestTheDaysBeginAgainIfAFolderWasBack(t *testing.T) {
	d := newDesk(t)
	d.closedWithMail("app")
	d.send("app.claude", "letter")
	d.pass(1)
	d.must(os.Mkdir(filepath.Join(d.Home, "app"), 0o700))
	d.pass(20)
	d.must(os.Remove(filepath.Join(d.Home, "app")))

	d.pass(20)
	d.expectRemovalIn(30)
}

// editClosed changes the record of a closed session, and returns it.
func (d desk) editClosed(name string, edit func(*Record)) *Record {
	d.Helper()
	closed := d.Records.ClosedAs(name)
	edit(closed)
	d.must(d.Records.WithLock(d.Context(), func(context.Context) error { return d.Records.CloseSession(closed) }))
	return closed
}

// Rules: SES-8.7, SES-8.8
func TestADeletedFolderIsNoticedUnderAnotherHostName(t *testing.T) {
	d := newDesk(t)
	d.closedWithMail("app")
	d.send("app.claude", "letter")
	d.editClosed("app.claude", func(s *Record) { s.Machine += "-other" })
	d.expectRemovalIn(30)

	d.pass(1)
	d.pass(30)
	d.expectMessages("app.claude", 0)
}

// Rules: SES-8.8
func TestASessionWhoseFolderIsOutOfSightLosesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		hide          func(*Record)
		isOutsideHome bool
	}{
		"a disk that is not mounted":                {hide: func(s *Record) { s.Mount = s.Folder }},
		"a container":                               {hide: func(s *Record) { s.PIDNamespace = "pid:[1]" }},
		"a container with its own host name":        {hide: func(s *Record) { s.PIDNamespace, s.Machine = "pid:[1]", "3f2a9c" }},
		"another machine":                           {hide: func(s *Record) { s.Machine += "-other" }, isOutsideHome: true},
		"another machine's disk in the home folder": {hide: func(s *Record) { s.Machine, s.Mount = s.Machine+"-other", s.Folder }},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			parent := d.Home
			if c.isOutsideHome {
				parent = git.Resolve(t.TempDir())
			}
			d.closedWithMailIn(parent, "app")
			_, err := d.inbox.Subscribe(t.Context(), app.Subscribe{Name: "ci", Subscriber: "app.claude"})
			d.must(err)
			closed := d.editClosed("app.claude", c.hide)

			d.pass(40)
			d.pass(40)

			d.expectMessages("app.claude", 1)
			d.publish("ci", "deployed")
			d.has(d.claude(closed.Folder, "app.claude ").fire("Stop"), "deployed")
		})
	}
}

// Rules: SES-8.8
func TestANameThatHasPassedOnKeepsItsMail(t *testing.T) {
	for name, machine := range map[string]func(desk) desk{"here": func(d desk) desk { return d }, "elsewhere": desk.elsewhere} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.closedWithMail("app")
			d.pass(8) // which frees the name
			next := machine(d)
			next.claude(next.clone("b/app", "me/app", "main"), "app.claude ").kill()
			next.Sweep(t.Context(), d.inbox)
			d.send("app.claude", "letter")

			d.pass(40)

			d.expectMessages("app.claude", 2)
		})
	}
}
