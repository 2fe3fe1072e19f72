package prompts

import (
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-23.3, OUT-23.7
func TestAPromptThatAwaitsATurnIsNoTroubleForAnHour(t *testing.T) {
	marked := func(seconds int) change {
		return func(c *scene) { c.e = outbox.MarkBusy(c.e, ago(seconds)).WithNotes() }
	}
	waited := func(seconds int) change {
		return func(c *scene) { c.e = outbox.MarkBusy(outbox.MarkBusy(c.e, ago(seconds)), now).WithNotes() }
	}
	waiting := outbox.MarkBusy(outbox.Entry{Status: outbox.StatusPending}, now).WithNotes()
	const behindFirst = "it waits for the earlier prompt first of its session"
	for name, want := range map[string]struct {
		changes  []change
		state    State
		cause    string
		sessions int64
	}{
		"almost an hour":          {changes: []change{waited(3599)}, state: AwaitsTurn, cause: outbox.ReasonInTurn, sessions: 1},
		"an hour":                 {changes: []change{waited(3600)}, state: LongTurn, cause: outbox.ReasonInTurn, sessions: 1},
		"after many other turns":  {changes: []change{marked(59)}, state: AwaitsTurn, cause: outbox.ReasonInTurn, sessions: 1},
		"a route that is in Go":   {changes: []change{marked(59), unrouted}, state: AwaitsTurn, cause: outbox.ReasonInTurn, sessions: 1},
		"behind such a prompt":    {changes: []change{behind(waiting), unrouted}, state: Queued, cause: behindFirst, sessions: 1},
		"the worker is gone":      {changes: []change{marked(100), seen(150)}, state: NoWorker},
		"no worker asks any more": {changes: []change{marked(600)}, state: Overdue},
		"paused":                  {changes: []change{marked(0), held("deploy")}, state: Parked, cause: "deploy"},
	} {
		s, e := stage(append(want.changes, aged(9000))...)
		if d := s.Diagnose(e); d.State != want.state || d.Cause != want.cause || s.BusySessions != want.sessions {
			t.Errorf("%s: %+v, with %d busy sessions", name, d, s.BusySessions)
		}
	}
}
