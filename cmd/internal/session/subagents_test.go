package session

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// fireWith runs the hook of an event whose input has further members, given as JSON.
func (w *window) fireWith(event, members string) string {
	w.Helper()
	usual := w.hook.Input
	defer func() { w.hook.Input = usual }()
	w.hook.Input = host.Read(strings.NewReader("{" + members + "}"))
	w.hook.Input.Conversation, w.hook.Input.Folder = usual.Conversation, usual.Folder
	return w.fire(event)
}

// isIn demands that listings, the agent's turn, the hold on sleep and notifications agree on a state.
func (w *window) isIn(want State) {
	w.Helper()
	s, now := w.record(), time.Now()
	state := w.summarize(s, now).State
	isBusy := w.Availability(w.Context(), w.inbox, s, now).IsBusy
	_, keepsAwake := w.LastHookAtWork(s)
	needsUser := len(w.Stopped(now)) > 0
	if state != want || isBusy != (want != Idle) || keepsAwake != isBusy || needsUser != (want == Waiting) {
		w.Fatalf("want %s, got %s; busy: %t, keeps awake: %t, needs the user: %t", want, state, isBusy, keepsAwake, needsUser)
	}
}

// Rules: SEE-5.1, SEE-5.2
func TestClaudeWorksAndWaitsWithItsSubagent(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	w.status(`{"status":"busy"}`)
	w.fireWith("Stop", `"background_tasks":[{"type":"shell"},{"type":"subagent"}]`)
	w.isIn(Working)
	w.status(`{"status":"waiting","waitingFor":"permission prompt"}`)
	w.isIn(Waiting)
	d.send("app.claude", "pineapple")
	d.has(w.woken(), "pineapple")
	w.status(`{"status":"shell"}`)
	w.isIn(Idle)

	w.status(`{"status":"busy"}`) // as it is while the hook runs
	w.fireWith("Stop", `"background_tasks":[{"type":"shell"},{"type":"monitor"}]`)
	w.isIn(Idle)
}

// Rules: SEE-5.2
func TestCodexWaitsUntilEachSubagentHasItsAnswer(t *testing.T) {
	d := newDesk(t)
	w := d.start("codex", d.clone("app", "me/app", "main"))
	w.fire("SessionStart")
	subagent := func(name string) *Hook {
		h := w.hook
		h.Input.Subagent, h.Input.Transcript = true, filepath.Join(d.Home, name)
		d.write(h.Input.Transcript, `{"type":"task_started"}`)
		d.must(d.RecordSubagentWork(t.Context(), &h))
		return &h
	}
	first, second := subagent("first one"), subagent("second one")
	w.fire("Stop")
	w.isIn(Working)

	d.must(d.Turns.RecordDialog(t.Context(), first.ForTurns()))
	d.must(d.Turns.RecordDialog(t.Context(), second.ForTurns()))
	d.must(d.RecordSubagentWork(t.Context(), second))
	w.fire("Stop")
	w.isIn(Waiting)
	d.write(first.Input.Transcript, `{"type":"turn_aborted"}`)
	w.isIn(Working)
	d.write(second.Input.Transcript, `{"type":"task_complete"}`)
	w.isIn(Idle)
	if w.fire("Stop"); len(w.record().Subagents) > 0 {
		t.Errorf("the record still has %v", w.record().Subagents)
	}
}
