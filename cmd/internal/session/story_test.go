package session

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// story lists the events of some kinds as the log has them: with agent, kind, reason and items.
func (d desk) story(kinds ...history.Kind) string {
	var stored []history.Entry
	for event := range d.Records.Events(records.EventQuery{}) {
		stored = slices.Insert(stored, 0, history.Entry{Event: event})
	}
	var lines []string
	for _, entry := range history.Condense(history.Merge(stored, nil)) {
		if slices.Contains(kinds, entry.Kind) {
			line := fmt.Sprintln(entry.Agent, entry.Kind, entry.Branch, entry.Reason, strings.Trim(fmt.Sprint(entry.Items), "[]"))
			lines = append(lines, strings.Join(strings.Fields(line), " "))
		}
	}
	return strings.Join(lines, "; ")
}

// Rules: LOG-1.4, LOG-1.6
func TestTheHistoryHasEachPushOnceAndSaysWhetherTheSessionMadeIt(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(w *window, folder string)
		want string
	}{
		"its own": {
			func(w *window, _ string) { w.run(pushing("pay")) },
			"app.claude pushed pay",
		},
		"two commits": {
			func(w *window, _ string) {
				w.run(pushing("pay"))
				w.run(pushing("pay"))
			},
			"app.claude pushed pay; app.claude pushed pay",
		},
		"the poller finds it before the hook": {
			func(w *window, folder string) {
				w.begin()
				w.sh(folder, pushing("pay"))
				w.round()
				w.report(pushing("pay"))
			},
			"app.claude pushed pay",
		},
		"the user pushes its commit": {
			func(w *window, folder string) {
				w.run("git switch -qc pay && " + commit)
				w.sh(folder, "git push -q origin pay")
			},
			"app.claude pushed pay indirect",
		},
		"another session seems to have made it": {
			func(w *window, folder string) {
				pusher := w.listening(folder)
				pusher.begin()
				w.begin()
				w.sh(folder, pushing("pay"))
				w.round()
				pusher.report(pushing("pay"))
			},
			"app.claude-2 pushed pay",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			folder := d.served("app")
			c.do(d.listening(folder), folder)
			d.round()
			d.is(d.story(history.Pushed), c.want)
		})
	}
}

// Codex may run the hook of a notice before the command that has queued it returns.
// Rules: LOG-1.2, LOG-1.4, LOG-4.1
func TestAWakeUpByANoticeIsOneEventWithAllItsMail(t *testing.T) {
	for _, hookIsFaster := range []bool{false, true} {
		d := newDesk(t)
		w := d.transcribed("codex")
		notice := func() {
			w.hook.Input.Notice = true
			d.has(w.fire("UserPromptSubmit"), "another")
		}
		w.hook.Host.Sessions.Notify = func(context.Context, searchpath.Lookup, string, string) error {
			if hookIsFaster {
				tick()
				notice()
			}
			return nil
		}
		d.send("app.codex", "letter")
		d.send("app.codex", "another")
		if w.woken(); !hookIsFaster {
			notice()
		}

		d.is(d.story(history.Woken, history.Delivered), "app.codex woken 1 2")
		if count := d.agent("app.codex").WakeUpsToday; count != 1 {
			t.Errorf("%d wake-ups are counted", count)
		}
	}
}

// Rules: LOG-1.1
func TestTheHistoryShowsThatAPromptHasResumedAFailedTurn(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	d.send("app.claude", "letter")
	d.has(w.woken(), "letter")
	w.failTurn("authentication_failed", 0)
	d.clock.sleep(time.Hour)
	d.isEmpty(w.woken())
	d.has(w.typed(), goOnWords)
	d.is(d.story(history.Woken, history.TurnFailed, history.Delivered), "app.claude woken 1; app.claude turn_failed login refused; app.claude delivered prompt 1")
}

// Rules: LOG-1.2
func TestTheHistorySaysThatAFailureWaitsForAClosedSession(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.run(pushing("pay"))
	branch := Upstream{Server: "example.com", Repo: "me/app", Branch: "pay"}
	d.RecordNews(branch, history.OfNews(1, "failed"))
	w.kill()
	d.RecordNews(branch, history.OfNews(2, "failed"))
	d.RecordNews(branch, history.OfNews(3, "passed"))
	d.is(d.story(history.Checks, history.Held), "app.claude checks pay failed 1; app.claude checks pay failed 2; app.claude held closed 2; app.claude checks pay passed 3")
}
