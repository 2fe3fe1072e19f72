package session

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/ports/storage"
)

// container returns another home folder that has the same database in a volume.
func (d desk) container() desk {
	return desk{d.night, Open(git.Resolve(d.TempDir()), filepath.Join(d.Home, "t.db"), false)}
}

// moveOut makes the record of the only session one of another container.
func (d desk) moveOut() *Record {
	d.Helper()
	s := d.Records.Sessions()[0]
	d.RemoveSession(s.Name, reconcile.LockFileID(s))
	d.must(d.Records.CloseSession(s))
	s.PIDNamespace, s.Key = "pid:[1]", records.KeyIn(s.Key, "pid:[1]")
	d.must(d.Records.Save(s))
	d.Records.Link(s)
	return s
}

// Rules: SES-18.1, SES-18.2
func TestEqualProcessIDsInTwoContainersAreTwoSessions(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	there := d.moveOut()
	release := d.LockAsWaiter(there.Name, reconcile.LockFileID(there), true)
	w.show("here")
	d.has(w.fire("SessionStart"), "You are app.claude-2 ")
	w.env["CLAUDE_PID"] = strconv.Itoa(w.hook.Process)
	d.is(d.Caller(Call{Getenv: w.hook.Getenv}).Name, "app.claude-2")

	release(false) // as when its container is stopped
	d.claude(w.hook.Input.Folder, "app.claude ")
}

// Rules: SES-18.1
func TestAConversationResumedInARestartedContainerIsWoken(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	before := d.moveOut()
	d.LockAsWaiter(before.Name, reconcile.LockFileID(before), true)(false)
	d.isEmpty(w.woken()) // the waiter's hook comes first
	d.has(w.fire("SessionStart"), "You are app.claude ")
	d.send("app.claude", "letter")
	d.has(w.woken(), "letter")
}

// Rules: SES-18.2, SES-18.3
func TestARebuiltContainerGetsItsNamesAndRepeatsNoNews(t *testing.T) {
	d := newDesk(t)
	d.claude(d.clone("a/app", "me/blog", "main"), "app.claude ")
	folder := d.clone("b/app", "me/app", "main")
	old := d.listening(folder)
	d.news("main", "READ", true)
	d.has(old.fire("Stop"), "READ")
	s := d.Records.ByConversation("claude-code", old.hook.Input.Conversation)
	release := d.LockAsWaiter(s.Name, reconcile.LockFileID(s), true)
	d.send(s.Name, "letter")
	d.container().claude(folder, s.Name+"-2 ")

	release(false)
	mail := d.container().listening(folder).woken()
	if d.has(mail, "letter"); strings.Contains(mail, "READ") {
		t.Errorf("news came again: %q", mail)
	}
}

// Rules: SES-18.2
func TestAQuietSessionGivesUpANameThatAnotherContainerHasTaken(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	quiet := d.claude(folder, "app.claude ")
	marks, _ := filepath.Glob(filepath.Join(d.Home, "t.db-wake/*.session"))
	d.must(os.Chtimes(marks[0], time.Time{}, time.Now().Add(-time.Hour)))
	d.container().claude(folder, "app.claude ")
	d.has(quiet.prompt(), "You are app.claude-2 ")
}

// Rules: SES-18.2
func TestContainersThatStartTogetherGetDifferentNames(t *testing.T) {
	d := newDesk(t)
	d.claude(d.Home+"/app", "app.claude ")
	names := make([]string, 6)
	var all sync.WaitGroup
	for i := range names {
		w := d.container().start("claude-code", d.Home+"/app")
		all.Go(func() {
			if s, err := w.Identify(t.Context(), &w.hook); err == nil {
				names[i] = s.Name
			}
		})
	}
	all.Wait()
	slices.Sort(names)
	d.is(strings.Join(names, " "), "app.claude-2 app.claude-3 app.claude-4 app.claude-5 app.claude-6 app.claude-7")
}

// Rules: SES-18.4
func TestAfterARestoreOrImportFoldersGetTheirNamesAndHoldNothingBack(t *testing.T) {
	for _, imported := range []bool{false, true} {
		d := newDesk(t)
		folder := d.clone("app", "me/app", "main")
		d.claude(folder, "app.claude ")
		d.send("app.claude", "letter")
		_, err := d.inbox.Subscribe(t.Context(), app.Subscribe{Name: "ci", Subscriber: "role.claude"})
		d.must(err)
		home := git.Resolve(t.TempDir())
		laptop := desk{d.night, Open(home, filepath.Join(home, "t.db"), false)}
		d.must(laptop.Records.WithLock(t.Context(), func(context.Context) error { return laptop.Records.SetUser("another") }))
		if imported { // an export has no states
			states, err := d.inbox.States(t.Context(), "sessions/")
			d.must(err)
			_, err = d.inbox.CommitState(t.Context(), app.StateChange{Name: states[0].Name, Version: states[0].Version})
			d.must(err)
		}
		d.must(laptop.AfterRestore(t.Context(), d.inbox))
		all, err := d.inbox.Status(t.Context())
		if d.must(err); slices.ContainsFunc(all, func(b app.BindingStatus) bool { return b.Queue == "github" || b.NextAt < 0 }) {
			t.Errorf("a session that is gone still has its route, or a role is suspended: %+v", all)
		}
		d.has(laptop.claude(folder, "app.claude ").fire("Stop"), "letter")
	}
}

// viewCounter counts the transactions that read.
type viewCounter struct {
	storage.Store
	views int
}

func (c *viewCounter) View(ctx context.Context, fn func(storage.Reader) error) error {
	c.views++
	return c.Store.View(ctx, fn)
}

// Rules: SES-18.4
func TestARestoreDoesNotReadOnceForEachRole(t *testing.T) {
	d, store := newDesk(t), &viewCounter{Store: memory.New().Open()}
	in, err := app.NewInternal(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
	d.must(err)
	const roles = 50
	for n := range roles {
		d.must(in.OpenMailbox(t.Context(), "role"+strconv.Itoa(n)))
	}
	store.views = 0
	if d.must(d.AfterRestore(t.Context(), in)); store.views >= roles {
		t.Errorf("%d roles took %d transactions", roles, store.views)
	}
}

// Rules: SES-18.6
func TestTheHostSeesWhetherAContainersSessionCanBeWoken(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	d.claude(folder, "app.claude ").kill() // the host has had that name before
	d.Sweep(t.Context(), d.inbox)
	box := d.container()
	d.must(box.Records.WithLock(t.Context(), func(context.Context) error { return box.Records.SetUser(d.Records.User()) }))
	box.claude(folder, "app.claude ")
	d.send("app.claude", "letter")
	expect := func(when string, canWake, closed bool) {
		t.Helper()
		a, err := d.Agent("app.claude", time.Now())
		d.must(err)
		overview, err := d.inbox.Overview(t.Context())
		d.must(err)
		holds := d.BlockedSessions(t.Context(), overview, time.Now())
		if a.CanWake != canWake || a.Elsewhere == closed || (len(a.Sessions) > 0) != closed || (len(holds) > 0) != closed {
			t.Errorf("%s, the host sees %+v and the holds %+v", when, a, holds)
		}
	}

	expect("without a waiter", false, false)
	release := box.LockAsWaiter("app.claude", reconcile.LockFileID(box.Records.Sessions()[0]), true)
	expect("with a waiter", true, false)
	release(false)
	expect("after the container was stopped", false, true)
}
