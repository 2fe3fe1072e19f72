package session

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
)

const reminderToReply = "a sender still waits for your answer"

// ask sends a question as send --wait does, and returns a function that ends the command.
func (d desk) ask(to string) (giveUp func()) {
	d.Helper()
	sent, _, err := d.inbox.Ask(d.Context(), app.Send{From: "ann", To: to, Text: "Is the migration safe?", Wait: 600}, nil, nil)
	d.must(err)
	release := d.LockQuestion(sent.ID)
	d.Cleanup(func() { release(false) })
	return func() { release(false) }
}

// withQuestion returns a session that a wake-up has given a question, and that works on it.
func withQuestion(t *testing.T) (w *window, giveUp func()) {
	w = newDesk(t).transcribed("claude-code")
	w.status(`{"status":"idle"}`)
	giveUp = w.ask("app.claude")
	w.wakeUp()
	w.status(`{"status":"busy"}`)
	return w, giveUp
}

// Rules: MSG-5.11
func TestAnAgentThatStopsWithoutAReplyIsToldOnce(t *testing.T) {
	w, _ := withQuestion(t)
	w.isEmpty(w.fire("PostToolBatch"))

	note := w.fire("Stop")
	w.has(note, reminderToReply)
	if w.has(note, "To answer ann: tundish reply 1 '…'"); strings.Contains(note, "migration") {
		t.Errorf("the reminder repeats the question: %s", note)
	}

	w.rest()
	w.isEmpty(w.idles(3*time.Minute) + w.typed() + w.fire("Stop"))
}

// Rules: MSG-5.11
func TestNobodyIsRemindedOfASenderWhoDoesNotWait(t *testing.T) {
	for name, settle := range map[string]func(w *window, giveUp func()){
		"the agent has replied": func(w *window, _ func()) {
			_, err := w.inbox.Reply(w.Context(), app.Reply{Message: 1, From: "app.claude", Text: "Yes."})
			w.must(err)
		},
		"the command was killed": func(_ *window, giveUp func()) { giveUp() },
		"its time is over":       func(w *window, _ func()) { w.clock.sleep(11 * time.Minute) },
		"the question was purged": func(w *window, _ func()) {
			_, err := w.inbox.Purge(w.Context(), app.Purge{Queue: "mail:app.claude"})
			w.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, giveUp := withQuestion(t)
			settle(w, giveUp)
			w.rest()
			w.isEmpty(w.idles(2 * time.Minute))

			if worker := w.Records.Worker(w.waiter.session); len(worker.Questions) > 0 {
				t.Errorf("the session still lists %+v", worker.Questions)
			}
		})
	}
}

// Rules: MSG-5.11
func TestTheReminderOfAQuestionWaitsUntilTheAgentRests(t *testing.T) {
	begin := func(t *testing.T) (*window, func()) {
		w, giveUp := withQuestion(t)
		w.hook.Waits = func(context.Context, *app.Internal, *Registry, *Record, int64) (Waits, error) {
			return Waits{GoesOn: true}, nil
		}
		w.isEmpty(w.woken())
		w.waiter.hook.Waits = w.hook.Waits
		w.rest()
		w.isEmpty(w.idles(2 * time.Minute))
		w.waiter.hook.Waits = nil
		return w, giveUp
	}

	t.Run("its wait ends", func(t *testing.T) {
		w, _ := begin(t)
		w.has(w.idles(2*time.Minute), reminderToReply)
		w.isEmpty(w.woken())
		w.is(w.story(history.Woken), "app.claude woken 1; app.claude woken question")
	})
	t.Run("the sender has left by then", func(t *testing.T) {
		w, giveUp := begin(t)
		giveUp()
		w.isEmpty(w.idles(2 * time.Minute))
	})
}

// Rules: MSG-5.11
func TestAQuestionDoesNotWakeAnAgentThatItsUserHasStopped(t *testing.T) {
	w, _ := withQuestion(t)
	w.isEmpty(w.fire("PostToolBatch"))
	w.status(`{"status":"idle"}`) // the user presses Esc
	w.isEmpty(w.idles(3 * time.Minute))
}

// Its waiter cannot see whether a turn still runs, and the reminder might arrive after the reply.
// Rules: MSG-5.11
func TestAHostWithAPluginIsRemindedOnlyAtTheEndOfATurn(t *testing.T) {
	w, name := withPlugin(t)
	w.ask(name)
	w.has(w.fire("tool.execute.after"), "migration")

	w.isEmpty(w.idles(3 * time.Minute))
	w.has(w.fire("session.idle"), reminderToReply)
}
