package session

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain/inbox"
)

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
