package session

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/cmd/internal/session/pushes"
)

// pollInAnotherContainer locks the poller's file as a process with the id 7 in another container
// does. For the lock of an open file description, too, the system names no process.
func (d desk) pollInAnotherContainer() {
	d.Helper()
	d.write(filepath.Join(d.Records.Folder(), "poller"), "7\nanswers requests\n")
	file, err := os.OpenFile(filepath.Join(d.Records.Folder(), "poller"), os.O_RDWR, 0)
	d.must(err)
	d.Cleanup(func() { _ = file.Close() })
	d.must(unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}))
}

// Rules: SES-18.7
func TestBesideAPollerInAnotherContainerASessionFindsItsOwnPushes(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w := d.listening(folder)
	w.run(commit)
	d.pollInAnotherContainer()
	w.hook.Launch = Launch{Program: "true", NotifyCommand: func() []string { return nil }}

	d.git(folder, "push origin HEAD:pay")
	w.woken()
	d.is(w.pushed(), "pay")

	d.git(folder, "push origin HEAD:docs")
	w.begin()
	d.is(w.pushed(), "docs pay")
}

// Two containers often have different clones at one path, such as /workspace.
// Rules: SES-18.7
func TestThePollerDoesNotLookForThePushesOfAnotherContainer(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w := d.listening(folder)
	w.begin()
	var there *Record
	d.must(d.Records.WithLock(t.Context(), func(context.Context) error { there = d.moveOut(); return nil }))
	before := d.Records.Work(there).SearchedUntil

	d.sh(folder, pushing("pay"))
	d.round()

	d.is(w.pushed(), "")
	if d.Records.Work(there).SearchedUntil != before {
		t.Error("the session's own next look would skip this time")
	}
}

// Rules: SES-9.19
func TestASessionFindsItsOwnPushesWhereThePollerCannotRead(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w := d.listening(folder)
	w.run(commit)
	d.pollInAnotherContainer()
	files := d.Records.PollerFiles()
	d.write(files.Lock, "-1\n") // as if it ran here
	if !d.PollerSearchesFor(w.record()) {
		t.Fatal("the session searches although the poller does")
	}

	d.must(os.Rename(folder, folder+"-hidden"))
	unreadable := pushes.NewFinder(d.Reconciler).Unreadable(d.Records.Sessions())
	d.must(os.Rename(folder+"-hidden", folder))
	d.write(files.Program, "0 0.4.0\n1 1\n\"\"\n"+strconv.Quote(strings.Join(unreadable, ""))+"\n")
	d.git(folder, "push origin HEAD:pay")
	w.woken()
	d.is(w.pushed(), "pay")
}
