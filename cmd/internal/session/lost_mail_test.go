package session

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// takeBack types a prompt that brings some mail, and takes it back with Esc. The session then rests.
func (c *talk) takeBack(mail string) {
	c.Helper()
	c.has(c.begin(), mail)
	c.clock.sleep(time.Minute)
}

// say plays a turn that ends well, and returns what its hooks have printed.
func (c *talk) say() string {
	printed := c.begin()
	return printed + c.answer(printed)
}

// act logs what a hook has printed, and the model's call of a tool.
func (c *talk) act(printed string) {
	c.log("attachment", printed)
	c.log("assistant", "")
}

// wakeUp returns what wakes the session. It runs the hook of the prompt that this becomes.
func (c *talk) wakeUp() string {
	printed := c.woken()
	if printed == "" {
		return ""
	}
	c.turns++
	c.hook.Input.Turn = strconv.Itoa(c.turns)
	c.hook.Input.HoldsMail = true
	defer func() { c.hook.Input.HoldsMail = false }()
	return printed + c.fire("UserPromptSubmit")
}

// clear begins another conversation in the same process, and returns what its first hook prints.
func (c *talk) clear() string {
	c.show(c.hook.Input.Conversation + "+")
	c.hook.Input.Transcript += "+"
	c.waiter = nil
	printed := c.fire("SessionStart")
	c.log("attachment", printed)
	return printed
}

// withdraw takes an item back as unsend and the poller do, and reports whether it was unread.
func (d desk) withdraw(queue string, id int64) bool {
	d.Helper()
	done, err := d.inbox.CommitState(d.Context(), app.StateChange{Name: "unsend", Queue: queue, Withdraw: []int64{id}})
	d.must(err)
	return len(done.Withdrawn) > 0
}

func (d desk) purge(queue string) {
	d.Helper()
	_, err := d.inbox.Purge(d.Context(), app.Purge{Queue: queue})
	d.must(err)
}

// subscribe binds app.claude to a queue.
func (d desk) subscribe(queue string, change func(*inbox.Rules)) {
	d.Helper()
	rules := inbox.DefaultRules(queue)
	change(&rules)
	_, err := d.inbox.Subscribe(d.Context(), app.Subscribe{Name: queue, Subscriber: "app.claude", Rules: &rules})
	d.must(err)
}

// lacks demands that a text does not have a part.
func (d desk) lacks(text, part string) {
	d.Helper()
	if strings.Contains(text, part) {
		d.Fatalf("want no %q in %q", part, text)
	}
}

// Rules: RCPT-4.1, RCPT-5.1
func TestWhateverRemovesUnreadMailRemovesLostMail(t *testing.T) {
	for name, remove := range map[string]func(d desk){
		"unsend": func(d desk) {
			if !d.withdraw("mail:app.claude", 1) {
				d.Error("it cannot be taken back")
			}
		},
		"a purge": func(d desk) { d.purge("mail:app.claude") },
		"a seek": func(d desk) {
			_, err := d.inbox.Seek(d.Context(), app.Seek{Subscription: "mail:app.claude", Subscriber: "app.claude", To: inbox.Place{New: true}})
			d.must(err)
		},
		"a pull by hand": func(d desk) {
			d.hasUnread("app.claude", 1)
			_, err := d.inbox.Pull(d.Context(), app.Pull{Due: true, Subscriber: "app.claude"}, io.Discard)
			d.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			d.send("app.claude", "letter")
			c.takeBack("letter")

			remove(d)
			d.hasUnread("app.claude", 0)
			d.isEmpty(c.woken() + d.reasons() + c.say())
		})
	}
}

// Rules: RCPT-4.1
func TestLostMailThatHasExpiredOrWasRemovedCountsAsDropped(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	_, err := d.inbox.Send(t.Context(), app.Send{From: "ann", To: "app.claude", Text: "letter", Expires: inbox.When{In: 600}})
	d.must(err)
	d.send("app.claude", "another")
	c.takeBack("letter")
	d.clock.sleep(time.Hour)
	c.takeBack("dropped=1")
	printed := c.say()
	d.has(printed, "dropped=1")
	d.has(printed, "another")
	d.lacks(printed, "letter")

	d.send("app.claude", "third")
	d.has(c.begin(), "third")
	d.clock.now = c.lastHookAt() // the turn may still run, so the loss is not known when the item goes
	d.purge("mail:app.claude")
	printed = c.say()
	d.has(printed, "dropped=1")
	d.lacks(printed, "third")
}

// Rules: RCPT-4.1
func TestANewerItemReplacesALostOne(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.subscribe("state", func(r *inbox.Rules) { r.Select, r.Limit = inbox.Latest, 1 })
	d.publish("state", "older")
	c.takeBack("older")
	d.publish("state", "newer")

	printed := c.say()
	d.has(printed, "newer")
	d.lacks(printed, "older")
}

// Rules: RCPT-4.1
func TestLostNewsGoesToTheSessionThatHasItsBranch(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.fail("main")
	c.takeBack("test failed")
	c.kill()

	d.git(c.hook.Input.Folder, "switch -c billing")
	d.lacks(d.claude(c.hook.Input.Folder, "app.claude ").typed(), "test failed")
	d.has(d.claude(d.clone("other", "me/app", "main"), "other.claude ").typed(), "test failed")
}

// Rules: RCPT-4.7
func TestOvertakenMailComesWithoutTheLaterMail(t *testing.T) {
	for name, want := range map[string]string{"it is stored": "first", "it is purged": "", "it is replaced": ""} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			d.subscribe("notes", func(r *inbox.Rules) {
				if name == "it is replaced" {
					r.Select, r.Limit = inbox.Latest, 1
				}
			})
			c.act(c.begin())
			d.publish("notes", "first")
			d.has(c.typed(), "first") // the user takes this queued prompt back
			d.publish("notes", "second")
			d.isEmpty(c.answer(c.fire("PostToolBatch")))

			d.clock.sleep(time.Minute)
			d.hasUnread("app.claude", 0)
			if name == "it is purged" {
				d.purge("notes")
			}
			printed := c.wakeUp()
			d.has(printed, want)
			d.lacks(printed, "second")
			c.act(printed)
			d.isEmpty(c.fire("Stop") + c.say())
		})
	}
}

// Rules: RCPT-4.7, RCPT-5.1
func TestOvertakenMailOfAClosedSessionIsReportedUntilItIsDealtWith(t *testing.T) {
	for name, dealWith := range map[string]func(c *talk){
		"a new session": func(c *talk) { c.has(c.claude(c.hook.Input.Folder, "app.claude ").typed(), "first") },
		"a purge":       func(c *talk) { c.purge("mail:app.claude") },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			c.act(c.begin())
			d.send("app.claude", "first")
			d.has(c.typed(), "first")
			d.send("app.claude", "second")
			c.answer(c.fire("PostToolBatch"))
			c.kill()
			d.is(d.reasons(), "app.claude: mail left behind")

			dealWith(c)
			d.isEmpty(d.reasons())
		})
	}
}

// Rules: RCPT-1.4
func TestNoFileOfASessionHasTheTextOfMail(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "swordfish")
	c.takeBack("swordfish")
	d.isEmpty(c.woken())
	d.has(c.begin(), "swordfish")

	d.must(filepath.WalkDir(d.Records.Folder(), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		d.lacks(string(text), "swordfish")
		return err
	}))
}

// Rules: RCPT-4.8
func TestALaterLossDoesNotUndoASeek(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.log("attachment", c.begin())
	c.log("user", "interrupted")

	saved := d.Records.SavedMail(c.record())[0]
	request := app.Seek{Subscription: saved.Subscriptions[0], Subscriber: "app.claude", To: inbox.Place{New: true}}
	done, err := d.inbox.Seek(t.Context(), request)
	d.must(err)
	d.must(d.ForgetSkippedMail(t.Context(), request, done))

	if printed := c.clear() + c.say(); strings.Contains(printed, "letter") {
		t.Errorf("the skipped mail has returned: %s", printed)
	}
}
