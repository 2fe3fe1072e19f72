package session

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain"
)

// wakeUp plays the beginning of the turn that waiting mail starts.
func (w *window) wakeUp() {
	w.Helper()
	mail := w.woken()
	w.has(mail, "tundish inbox")
	w.fireWith("UserPromptSubmit", `"prompt":`+domain.JSON("<task-notification>"+mail))
}

// Rules: SEE-7.5, SEE-8.1, SEE-8.2, SEE-8.7
func TestOnlyTheUsersWorkEndsInAStop(t *testing.T) {
	prompt := func(text string) func(*window) {
		return func(w *window) { w.fireWith("UserPromptSubmit", `"prompt":"`+text+`"`) }
	}
	stop := func(w *window) { w.fire("Stop") }
	mark := func(w *window) { w.Turns.MarkAsUsers("Migrate it.", w.clock.Now()) }
	mail := func(w *window) { w.send("app.claude", "Migrate it."); w.wakeUp() }
	typed := prompt("Migrate it.")
	interrupt := func(w *window) {
		w.status(`{"status":"idle"}`)
		w.clock.now = time.Now().Add(time.Minute)
		w.woken()
	}
	stopWithTimer := func(text string, dueIn time.Duration) func(*window) {
		return func(w *window) {
			w.fireWith("Stop", fmt.Sprintf(`"session_crons":[{"prompt":%q,"next_fire_at":%d.5}]`, text, time.Now().Add(dueIn).UnixMilli()))
		}
	}
	loop, timer, tick := prompt("/loop 5m Check it."), stopWithTimer("Check it.", 0), prompt("Check it.")
	for name, c := range map[string]struct {
		steps []func(*window)
		want  bool
	}{
		"a typed prompt":          {[]func(*window){typed, stop}, true},
		"the user's mail":         {[]func(*window){mark, mail, stop}, true},
		"a turn without a prompt": {[]func(*window){stop}, true},
		"after a script's mail":   {[]func(*window){mail, stop, func(w *window) { w.fire("PostToolBatch") }, stop}, true},
		"that another hook began": {[]func(*window){mail, stop, func(w *window) { w.fireWith("Stop", `"stop_hook_active":true`) }}, false},
		"after Esc in that mail":  {[]func(*window){mail, interrupt, stop}, true},
		"a script's mail":         {[]func(*window){mail, stop}, false},
		"that with an old text":   {[]func(*window){mark, func(w *window) { w.clock.sleep(time.Hour) }, mail, stop}, false},
		"a teammate's prompt":     {[]func(*window){prompt("<teammate-message>"), stop}, false},
		"a background task":       {[]func(*window){typed, stop, prompt("<task-notification>"), stop}, true},
		"an interrupted turn":     {[]func(*window){typed, func(w *window) { w.status(`{"status":"idle"}`) }}, false},
		"a subagent's prompt":     {[]func(*window){mail, func(w *window) { w.fireWith("UserPromptSubmit", `"prompt":"Look.","agent_id":"a"`) }, stop}, false},
		"the end of a loop":       {[]func(*window){loop, timer, tick, stop}, false},
		"the start of a loop":     {[]func(*window){typed, stop, prompt("/loop 5m Check it."), timer}, false},
		"a task beside a timer":   {[]func(*window){timer, typed, timer}, true},
		"a task that sets one":    {[]func(*window){typed, timer}, true},
		"and the timer's turn":    {[]func(*window){typed, timer, tick, timer}, true},
		"mail beside a timer":     {[]func(*window){timer, mark, mail, timer}, true},
		"a placeholder is due":    {[]func(*window){loop, stopWithTimer("<<autonomous-loop>>", 0), prompt("# Autonomous loop tick"), stop}, false},
		"it is not due yet":       {[]func(*window){stopWithTimer("<<autonomous-loop>>", time.Hour), typed, stop}, true},
		"the user types again":    {[]func(*window){typed, stop, typed}, false},
		"a new conversation":      {[]func(*window){typed, stop, func(w *window) { w.show("next"); w.fire("SessionStart") }, mail, stop}, false},
		"the user has quit":       {[]func(*window){typed, stop, (*window).kill}, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
			for _, step := range c.steps {
				step(w)
			}
			open := d.Turns.Observe(time.Now())
			if got := len(open) == 1 && stops.Of(open[0].Facts).IsUsersTurn; got != c.want {
				t.Errorf("it is the user's turn: %t, with %+v", got, open)
			}
		})
	}
}

// Rules: SEE-8.8
func TestATaskCountsItsShellsAndMonitors(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	w.fireWith("UserPromptSubmit", `"prompt":"Migrate it."`)
	w.fireWith("Stop", `"background_tasks":[{"type":"shell"},{"type":"subagent"},{"type":"monitor"}]`)
	if task := d.Records.Task(w.record()); task.Commands != 2 {
		t.Errorf("the task is %+v, want 2 commands", task)
	}
}

// Rules: SEE-8.9
func TestOthersTakeOverNoTaskOnWhichSubagentsWork(t *testing.T) {
	for status, want := range map[string]bool{"busy": false, "idle": true} {
		d := newDesk(t)
		w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
		w.fireWith("UserPromptSubmit", `"prompt":"Migrate it."`)
		w.fireWith("Stop", `"background_tasks":[{"type":"subagent"}]`)
		w.status(`{"status":"` + status + `"}`)
		d.send("app.claude", "The API has changed.")
		w.wakeUp()
		if task := d.Records.Task(w.record()); task.IsOvertaken != want {
			t.Errorf("with a subagent that is %s, the task is %+v", status, task)
		}
	}
}

// Rules: SEE-5.1, SEE-8.5
func TestTheWorkOfCodexLastsUntilItsSubagentEnds(t *testing.T) {
	d := newDesk(t)
	w := d.start("codex", d.clone("app", "me/app", "main"))
	w.fire("SessionStart")
	w.fireWith("UserPromptSubmit", `"prompt":"Delegate it."`)
	subagent := w.hook
	subagent.Input.Subagent, subagent.Input.Transcript = true, filepath.Join(d.Home, "subagent")
	d.write(subagent.Input.Transcript, `{"type":"task_started"}`)
	d.must(d.RecordSubagentWork(t.Context(), &subagent))
	w.fire("Stop")

	endedAt := time.Now().Add(2 * time.Minute)
	d.write(subagent.Input.Transcript, `{"type":"task_complete"}`)
	d.must(os.Chtimes(subagent.Input.Transcript, endedAt, endedAt))
	for rested, want := range map[time.Duration]bool{40 * time.Second: false, 50 * time.Second: true} {
		if open := d.Turns.Observe(endedAt.Add(rested)); len(open) != 1 || stops.Of(open[0].Facts).IsDue != want {
			t.Errorf("after %s, want a notification: %t, got %+v", rested, want, open)
		}
	}
}

// Rules: SEE-4.16
func TestAnAgentWhoseHostWorksOnAfterAStopMayGoOn(t *testing.T) {
	for status, want := range map[string]bool{
		`{"status":"busy"}`:  true,
		`{"status":"idle"}`:  false,
		`{"status":"shell"}`: false,
		`{"status":"waiting","waitingFor":"permission prompt"}`: false,
	} {
		d := newDesk(t)
		w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
		w.fire("Stop")
		w.status(status)
		if got := d.Availability(t.Context(), d.inbox, w.record(), time.Now()); got.MayGoOn != want || got.IsBusy {
			t.Errorf("with %s, the agent has %+v", status, got)
		}
	}
}

// Rules: SEE-6.4
func TestLastWordsOutlastATurnThatOnlyAcknowledgesAPass(t *testing.T) {
	const passed, failed = "all checks on fix have finished and passed: test.", "the checks on fix have failed."
	for name, c := range map[string]struct {
		answer                 string
		comesAtTheEnd, hasTool bool
		want                   string
	}{
		"it wakes the agent":    {answer: passed, want: "Keep it?"},
		"it continues the turn": {answer: passed, comesAtTheEnd: true, want: "Keep it?"},
		"the agent goes on":     {answer: passed, hasTool: true, want: "Noted."},
		"a failure":             {answer: failed, want: "Noted."},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
			answer := func() {
				_, err := d.inbox.Publish(t.Context(), app.Message{Queue: "mail:app.claude", Payload: []byte(domain.JSON(c.answer))})
				d.must(err)
			}
			w.fireWith("UserPromptSubmit", `"prompt":"Migrate it."`)
			if c.comesAtTheEnd {
				answer()
			}
			if w.fireWith("Stop", `"last_assistant_message":"Keep it?"`); !c.comesAtTheEnd {
				answer()
				w.wakeUp()
			}
			if c.hasTool {
				w.fire("PostToolBatch")
			}
			w.fireWith("Stop", `"last_assistant_message":"Noted."`)
			d.has(d.Turns.LastWords([]string{"app.claude"})["app.claude"].Text, c.want)
		})
	}
}

// Rules: HOOK-5.3
func TestTheNinthMailInARowIsLeftToTheWaiter(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	for range 2 { // the second round shows that a new turn may be continued eight times again
		for i := range 8 {
			d.send("app.claude", "pineapple")
			d.has(w.fireWith("Stop", fmt.Sprint(`"stop_hook_active":`, i > 0)), "pineapple")
		}
		d.send("app.claude", "mango")
		d.isEmpty(w.fireWith("Stop", `"stop_hook_active":true`))
		d.has(w.woken(), "mango")
		w.waiter.Close()
		w.waiter = nil
	}
}

// Rules: HOOK-5.3
func TestOnlyTheAgentsOwnToolCallRestartsTheCountOfContinuations(t *testing.T) {
	for name, c := range map[string]struct {
		event, members string
		more           int
	}{
		"a tool call":            {"PostToolBatch", `"tool_calls":[]`, 8},
		"a subagent's tool call": {"PostToolBatch", `"agent_id":"a1"`, 7},
		"another program's hook": {"Stop", `"stop_hook_active":true`, 6},
		"a compaction":           {"SessionStart", `"source":"compact"`, 7},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
			d.send("app.claude", "pineapple")
			d.has(w.fire("Stop"), "pineapple")
			w.fireWith(c.event, c.members)
			for range c.more {
				d.send("app.claude", "pineapple")
				d.has(w.fireWith("Stop", `"stop_hook_active":true`), "pineapple")
			}
			d.send("app.claude", "mango")
			d.isEmpty(w.fireWith("Stop", `"stop_hook_active":true`))
		})
	}
}

// Rules: SEE-7.4
func TestAPromptSettlesAReportThatCameAsAReply(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	order, err := d.inbox.Send(t.Context(), app.Send{From: d.Person(), To: "app.claude", Text: "Option 2."})
	d.must(err)
	_, err = d.inbox.Reply(t.Context(), app.Reply{Message: order.ID, From: "app.claude", Text: "Done."})
	d.must(err)

	w.fireWith("UserPromptSubmit", `"prompt":"Now rename it."`)

	if _, open, err := d.inbox.OpenMail(t.Context(), app.OpenMail{To: d.Person()}); err != nil || open != 0 {
		t.Errorf("%d messages are open, want none (%v)", open, err)
	}
}

// Rules: SES-9.24
func TestASessionKeepsItsBranchDuringARebaseOrABisect(t *testing.T) {
	const conflict = "git branch base && echo a >f && git add f && git commit -m a && git switch base && echo b >f && git add f && git commit -m b && git switch cart"
	const commits = "for i in 1 2 3; do git commit --allow-empty -m $i; done"
	for script, want := range map[string]string{
		conflict + " && ! git rebase base":                                  "cart",
		conflict + " && ! git rebase --apply base":                          "cart",
		conflict + " && git switch --detach && ! git rebase base":           "",
		commits + " && git bisect start HEAD HEAD~3":                        "cart",
		commits + " && git switch --detach && git bisect start HEAD HEAD~3": "",
		"git switch --detach":                                               "",
	} {
		d := newDesk(t)
		folder := d.clone("app", "me/app", "cart")
		d.sh(folder, script)
		w := d.claude(folder, "app.claude")
		if s := w.record(); s.Upstream.Branch != want || git.CheckedOut(folder) != want || s.GitError != "" {
			t.Errorf("after %s, the session has %+v", script, s.Checkout)
		}
	}
}

// Rules: SEE-4.16
func TestASessionMayGoOnFromTheArrivalOfMailUntilItsTurn(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	w.typed()
	w.rest()
	mayGoOn := func(when string, want bool) {
		t.Helper()
		if got := d.Availability(t.Context(), d.inbox, w.record(), d.clock.Now()); got.MayGoOn != want {
			t.Errorf("%s, it is %+v", when, got)
		}
	}
	d.isEmpty(w.woken())
	mayGoOn("without mail", false)
	d.send("app.claude", "letter")
	mayGoOn("with unread mail", true)
	d.clock.sleep(time.Minute) // the hooks have the machine's time, which a slow test must not let pass this clock
	d.has(w.woken(), "letter")
	mayGoOn("after the wake-up", true)
	d.clock.sleep(wakeTime)
	mayGoOn("after a wake-up without effect", false)
}
