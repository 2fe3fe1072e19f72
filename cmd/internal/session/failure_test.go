package session

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// typed runs the hook of a prompt that the user has typed, and returns its output.
func (w *window) typed() string {
	w.hook.Input.Typed = true
	defer func() { w.hook.Input.Typed = false }()
	return w.fire("UserPromptSubmit")
}

// stopped lists what needs the user.
func (d desk) stopped() string {
	var all []string
	for _, held := range d.Stopped(d.clock.Now()) {
		all = append(all, held.Name+": "+string(held.Reason))
	}
	return strings.Join(all, ", ")
}

// reasonsIn lists the reasons of the events of one kind, the last one first.
func (d desk) reasonsIn(kind history.Kind) (reasons []string) {
	for event := range d.Records.Events(records.EventQuery{}) {
		if event.Kind == kind {
			reasons = append(reasons, event.Reason)
		}
	}
	return reasons
}

func (d desk) pause(name string, length time.Duration) {
	d.Helper()
	_, err := d.Pause(d.Context(), rules.Pause{Agent: name, Until: d.clock.Now().Add(length)}, d.clock.Now())
	d.must(err)
}

func (d desk) agent(name string) Agent {
	d.Helper()
	a, err := d.Agent(name, d.clock.Now())
	d.must(err)
	return a
}

// Rules: WAKE-10.2, WAKE-10.4, SEE-3.3
func TestMailOfFailedTurnsComesThreeTimesMoreAndThenWithAPrompt(t *testing.T) {
	d := newDesk(t)
	w := d.talk()
	d.send("app.claude", "letter")
	for turn := range 1 + rules.MaxRepeats {
		d.clock.sleep(time.Hour)
		d.has(w.wakeUp(), "letter") // the conversation does not keep it
		w.logErrorOf("error_" + strconv.Itoa(turn))
	}
	d.send("app.claude", "another")
	d.clock.sleep(day)
	d.isEmpty(w.woken())
	d.is(d.stopped(), "app.claude: API error")
	d.is(d.reasons(), "app.claude: API error")
	d.hasUnread("app.claude", 2)
	if logged := d.reasonsIn(history.TurnFailed); !slices.Equal(logged, slices.Repeat([]string{"API error"}, 4)) {
		t.Errorf("the history has %q", logged)
	}

	prompt := w.begin()
	d.has(prompt, "letter")
	d.has(prompt, "another")
	d.isEmpty(w.answer(prompt) + w.woken() + w.begin() + d.stopped())
}

// Rules: WAKE-10.3, WAKE-10.4
func TestMailOutlastsARefusedLogin(t *testing.T) {
	for name, goOn := range map[string]func(w *window) string{
		"a prompt": (*window).typed,
		"a resume": func(w *window) string {
			w.kill()
			resumed := w.resume(w.hook.Input.Folder)
			resumed.hook.Input.Transcript = w.hook.Input.Transcript
			return resumed.fire("SessionStart") + resumed.woken()
		},
		"a new conversation": func(w *window) string {
			w.show("another")
			w.hook.Input.Transcript += ".new"
			return w.fire("SessionStart") + w.typed()
		},
		"a new session": func(w *window) string {
			w.kill()
			w.hasUnread("app.claude", 1)
			next := w.start("claude-code", w.hook.Input.Folder)
			next.hook.Input.Transcript = filepath.Join(w.Home, "next.jsonl")
			return next.fire("SessionStart") + next.woken()
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w := d.talk()
			d.send("app.claude", "letter")
			w.log("user", w.wakeUp())
			w.logErrorOf("authentication_failed")
			d.clock.sleep(day)
			d.isEmpty(w.woken())
			d.is(d.stopped(), "app.claude: login refused")
			if isNew := strings.HasPrefix(name, "a new"); isNew {
				d.has(goOn(w.window), "letter")
			} else {
				d.has(goOn(w.window), goOnWords)
			}
			d.is(d.stopped(), "")
			d.hasUnread("app.claude", 0)
		})
	}
}

// Rules: WAKE-11.1, WAKE-11.2
func TestAPauseStopsWakeUpsButNotPrompts(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	d.isEmpty(w.woken())
	d.pause("", time.Hour)
	d.send("app.claude", "letter")
	d.isEmpty(w.woken())
	d.is(d.reasons(), "app.claude: paused")
	d.has(w.typed(), "letter")
	d.send("app.claude", "another")
	d.isEmpty(w.fire("Stop") + w.woken())
	d.clock.sleep(time.Hour)
	d.has(w.woken(), "another")
}

// Rules: WAKE-11.1, WAKE-11.2
func TestAPauseOfOneSessionSparesOthersAndCanBeLifted(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	d.pause("app.claude", time.Hour)
	d.pause("app.claude", time.Second) // changes nothing
	d.send("app.claude", "letter")
	d.send("app.claude-2", "another")
	d.isEmpty(first.woken())
	d.has(second.woken(), "another")
	_, err := d.LiftPause(t.Context(), "app.claude", d.clock.Now())
	d.must(err)
	d.has(first.woken(), "letter")
	if len(d.reasonsIn(history.Paused)) != 1 || len(d.reasonsIn(history.Unpaused)) != 1 {
		t.Errorf("the history is %+v", slices.Collect(d.Records.Events(records.EventQuery{})))
	}
}

// Rules: WAKE-11.4
func TestWakingIsSwitchedAtOnceForAnOpenSession(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	everyone := func(*Record) bool { return true }
	d.isEmpty(w.woken())
	d.must(d.SwitchWaking(t.Context(), false, everyone))
	d.send("app.claude", "letter")
	d.isEmpty(w.woken())
	d.is(d.reasons(), "app.claude: waking off")
	d.must(d.SwitchWaking(t.Context(), true, everyone))
	d.has(w.woken(), "letter")
}
