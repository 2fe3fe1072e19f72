package session

import (
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
)

const goOnWords = "was in a turn that an error has ended"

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
