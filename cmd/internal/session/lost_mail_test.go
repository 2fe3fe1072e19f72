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
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

const goOnWords = "was in a turn that an error has ended"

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

// logError logs an error of the API below the last entry.
func (c *talk) logError() { c.logErrorOf("server_error") }

func (c *talk) logErrorOf(code string) {
	c.entries++
	c.appendTo(c.hook.Input.Transcript, domain.JSON(map[string]any{
		"type": "assistant", "error": code, "timestamp": time.Now().Format(time.RFC3339Nano), "message": map[string]string{"model": "<synthetic>"},
		"uuid": strconv.Itoa(c.entries), "parentUuid": strconv.Itoa(c.entries - 1),
	}))
	c.log("system", "turn_duration")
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

// Rules: RCPT-3.5
func TestMailThatWasWronglyTakenForLostIsNotPrintedAgain(t *testing.T) {
	for _, share := range []inbox.Share{inbox.All, inbox.One} {
		d := newDesk(t)
		c := d.talk()
		d.subscribe("notes", func(r *inbox.Rules) { r.Share = share })
		d.publish("notes", "letter")
		printed := c.begin()
		d.clock.sleep(time.Minute) // the model thinks, and the host reports no status
		d.hasUnread("app.claude", 1)

		c.act(printed)
		d.isEmpty(c.fire("PostToolBatch") + c.answer("") + c.say())
		d.hasUnread("app.claude", 0)
	}
}

// Rules: RCPT-3.5
func TestAResumedConversationKeepsItsUnansweredMail(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.log("attachment", c.begin())
	c.kill()
	d.hasUnread("app.claude", 1)

	transcript := c.hook.Input.Transcript
	c.window = c.resume(c.hook.Input.Folder)
	c.hook.Input.Transcript = transcript
	d.lacks(c.fire("SessionStart")+c.say(), "letter")
	d.hasUnread("app.claude", 0)
}

// Rules: RCPT-3.6, RCPT-5.3
func TestMailInDoubtIsNamedOnce(t *testing.T) {
	for name, spoil := range map[string]func(c *talk){
		"the transcript is missing": func(c *talk) { c.must(os.Remove(c.hook.Input.Transcript)) },
		"it is shorter":             func(c *talk) { c.write(c.hook.Input.Transcript, "") },
		"it is too long":            func(c *talk) { c.log("user", strings.Repeat("x", 1<<20)) },
		"it is gone with its conversation": func(c *talk) {
			c.must(os.Remove(c.hook.Input.Transcript))
			c.clear()
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			d.send("app.claude", "letter")
			c.takeBack("letter")
			spoil(c)
			d.isEmpty(c.woken())
			d.hasUnread("app.claude", 0)

			printed := c.begin()
			d.is(d.textOf(printed), host.MentionLine("app.claude", "tundish", []int64{1}))
			d.isEmpty(c.answer(printed) + c.say())
			d.is(d.lastSentence(history.Delivered), "was told with a prompt how to read a message from ann (mail 1), which may not have reached it")
		})
	}
}

// lastSentence returns what the log says of the last event of a kind, which is about the first message.
func (d desk) lastSentence(kind history.Kind) string {
	for event := range d.Records.Events(records.EventQuery{Kind: kind}) {
		return history.Entry{Event: event, Mail: []history.Mail{{ID: 1, Queue: "mail:app.claude", From: "ann"}}}.Sentence()
	}
	return ""
}

// Rules: WAKE-10.2, RCPT-1.3, RCPT-5.3
func TestAFailedTurnIsAskedToGoOnWithoutItsMail(t *testing.T) {
	for name, logMail := range map[string]func(c *talk, printed string){
		"the model has answered": (*talk).act,
		"it has not":             func(c *talk, printed string) { c.log("attachment", printed) },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			d.send("app.claude", "letter")
			logMail(c, c.begin())
			c.logError()
			d.isEmpty(c.woken())
			d.hasUnread("app.claude", 0)

			for range 3 {
				d.clock.sleep(time.Hour)
				printed := c.wakeUp()
				d.is(printed, host.GoOnLine("app.claude", "", []int64{1}))
				c.log("user", printed)
				c.logError()
			}
			d.is(d.lastSentence(history.Woken), "was woken to go on with a message from ann (mail 1), because an error had ended its turn")

			d.clock.sleep(time.Hour)
			d.isEmpty(c.woken())
			d.is(d.stopped(), "app.claude: API error")
			d.has(c.say(), goOnWords)
			d.isEmpty(c.say())
		})
	}
}

// Rules: WAKE-10.2
func TestWorkThatTheUserHasStoppedIsNotStartedAgain(t *testing.T) {
	for name, prompt := range map[string]func(c *talk) string{
		"a new prompt":    (*talk).begin,
		"a queued prompt": func(c *talk) string { return c.typed() },
		"the report of a task": func(c *talk) string {
			c.hook.Input.Turn = "another"
			return c.fire("UserPromptSubmit")
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			c := d.talk()
			d.send("app.claude", "letter")
			c.act(c.begin())
			d.isEmpty(prompt(c))
			c.logError()

			d.clock.sleep(time.Hour)
			d.isEmpty(c.woken() + c.say())
		})
	}
}

// Rules: WAKE-10.2
func TestAnErrorAfterTheUsersPromptDoesNotResumeTheTurnBeforeIt(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.act(c.begin())
	c.logError()

	printed := c.begin() // the user says not to do it
	d.has(printed, goOnWords)
	c.log("attachment", printed)
	c.logError()
	d.clock.sleep(time.Hour)
	d.isEmpty(c.woken() + c.say())
}

// Rules: WAKE-10.4
func TestOnlyUnansweredMailOfAFailedTurnPassesToTheNextConversation(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "answered")
	c.act(c.begin())
	d.send("app.claude", "unread")
	c.log("attachment", c.fire("PostToolBatch"))
	c.logError()
	d.isEmpty(c.woken())

	printed := c.clear() + c.say()
	d.has(printed, "unread")
	d.lacks(printed, "answered")
	d.lacks(printed, goOnWords)
}

// Rules: WAKE-10.4
func TestAConversationThatWasLeftWakesTheNextOnlyForUnansweredMail(t *testing.T) {
	for _, isAnswered := range []bool{true, false} {
		d := newDesk(t)
		c := d.talk()
		d.send("app.claude", "letter")
		if c.log("attachment", c.begin()); isAnswered {
			c.log("assistant", "")
		}
		c.logError()
		d.isEmpty(c.woken())

		c.waiter.dropsGoOn(t.Context(), d.Records.SavedMail(c.record()).Due())
		d.clock.sleep(time.Hour)
		if isWoken := c.woken() != ""; isWoken == isAnswered {
			t.Errorf("with answered mail %v, it is woken: %v", isAnswered, isWoken)
		}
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

// Rules: SES-4.8
func TestABackgroundProcessGetsItsRoleOnlyWithAPrompt(t *testing.T) {
	d := newDesk(t)
	spare := d.start("claude-code", d.clone("app", "me/app", "main"))
	spare.env["CLAUDE_CODE_SESSION_ATTENDED"] = "0"
	spare.env["TUNDISH_AS"] = "fixer"
	spare.hook.Input.Source = "startup"
	d.send("fixer", "letter")
	d.isEmpty(spare.fire("SessionStart"))
	d.is(spare.woken(), "no waiter")

	printed := spare.typed()
	d.has(printed, "You are fixer")
	d.has(printed, "letter")
}

// Rules: RCPT-3.7
func TestATurnThatRunsInTheBackgroundKeepsItsMail(t *testing.T) {
	d := newDesk(t)
	d.clock.followMachine()
	folder := d.clone("app", "me/app", "main")
	open := func(transcript string) *window {
		w := d.start("codex", folder, "codex")
		w.hook.Host.Sessions.BatchArgs = nil // its process has no terminal
		w.hook.Input.Transcript = filepath.Join(d.Home, transcript)
		w.hook.Input.Turn = transcript
		w.write(w.hook.Input.Transcript, "")
		return w
	}
	first := open("first")
	first.fire("SessionStart")
	d.send("app.codex", "letter")
	d.has(first.typed(), "letter")
	first.kill()

	second := open("second")
	d.lacks(second.fire("SessionStart")+second.typed(), "letter")
	d.hasUnread("app.codex", 0)

	d.appendTo(first.hook.Input.Transcript, `{"type":"event_msg","payload":{"type":"turn_aborted"}}`)
	d.hasUnread("app.codex", 1)
}

// Rules: RCPT-3.4
func TestAWakeUpBehindADialogIsNotLost(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	c.say()
	c.status(`{"status":"waiting","waitingFor":"dialog open"}`)
	d.send("app.claude", "letter")
	d.has(c.woken(), "letter")

	d.clock.sleep(time.Minute)
	d.hasUnread("app.claude", 0)

	c.status(`{"status":"idle"}`)
	d.hasUnread("app.claude", 1)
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
