package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

func TestTheGreetingComesAtTheStartOrWithTheNextPrompt(t *testing.T) {
	open, greeted := Session{Key: "k"}, Session{Key: "k", Greeted: true}
	for name, c := range map[string]struct {
		session      Session
		event        HookEvent
		noStartEvent bool
		want         bool
	}{
		"at the start":                 {session: open, event: HookEvent{SessionStart: true}, want: true},
		"again when resumed":           {session: greeted, event: HookEvent{SessionStart: true}, want: true},
		"with a prompt if missed":      {session: open, event: HookEvent{UserTyped: true}, want: true},
		"not with later prompts":       {session: greeted, event: HookEvent{UserTyped: true}},
		"not after a tool":             {session: open},
		"at once without start event":  {session: open, noStartEvent: true, want: true},
		"never at the end of a turn":   {session: open, event: HookEvent{TurnEnd: true}, noStartEvent: true},
		"not for a headless run":       {session: Session{Key: "k", Headless: true}, event: HookEvent{SessionStart: true}},
		"not for an unrecorded caller": {event: HookEvent{SessionStart: true}},
	} {
		if got := c.session.NeedsGreeting(c.event, !c.noStartEvent); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestOnlyATerminalOfADetachingHostRunsOffScreen(t *testing.T) {
	for name, c := range map[string]struct {
		session        Session
		detaches, want bool
	}{
		"terminal":     {Session{Key: "k"}, true, true},
		"another host": {Session{Key: "k"}, false, false},
		"app":          {Session{Key: "k", App: true}, true, false},
		"headless":     {Session{Key: "k", Headless: true}, true, false},
		"unrecorded":   {Session{}, true, false},
	} {
		if got := c.session.MayRunOffScreen(c.detaches); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestOnlyQuietMailAtTheEndOfATurnCanWait(t *testing.T) {
	planOf := func(more bool) inbox.Plan {
		batch := inbox.Batch{Items: []int64{1}, Printed: true}
		batch.Status.Delivered, batch.Status.More = 1, more
		return inbox.Plan{Batches: []inbox.Batch{batch}}
	}
	for name, c := range map[string]struct {
		plan                    inbox.Plan
		turnEnd, anyWakes, want bool
	}{
		"quiet mail":        {plan: planOf(false), turnEnd: true, want: true},
		"within a turn":     {plan: planOf(false)},
		"mail that wakes":   {plan: planOf(false), turnEnd: true, anyWakes: true},
		"more mail follows": {plan: planOf(true), turnEnd: true},
		"no mail":           {turnEnd: true},
	} {
		if got := CanWait(HookEvent{TurnEnd: c.turnEnd}, c.plan, c.anyWakes); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestASessionNoticesMissingBindings(t *testing.T) {
	onBranch := Session{Role: "claude", BranchSubscriptions: []string{"main"}}
	for name, c := range map[string]struct {
		session Session
		bound   map[string]bool
		want    bool
	}{
		"all are bound":         {onBranch, map[string]bool{"mailbox": true, "main": true}, false},
		"the branch is missing": {onBranch, map[string]bool{"mailbox": true}, true},
		"an own name has none":  {Session{Role: "claude"}, nil, true},
		"a role needs none":     {Session{Name: "reviewer"}, nil, false},
	} {
		if got := c.session.LacksBindings(c.bound); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAHookRecordsWhetherTheTurnContinues(t *testing.T) {
	type state struct {
		workedAt, shownAt int64
		working, greeted  bool
	}
	const worked, shown, now = 2, 1, 9
	for name, c := range map[string]struct {
		event  HookEvent
		result HookResult
		want   state
	}{
		"start":             {HookEvent{SessionStart: true}, HookResult{Greeted: true}, state{worked, shown, false, true}},
		"prompt":            {HookEvent{UserTyped: true}, HookResult{}, state{now, now, true, false}},
		"after a tool":      {HookEvent{}, HookResult{}, state{now, shown, true, false}},
		"end":               {HookEvent{TurnEnd: true}, HookResult{}, state{now, shown, false, false}},
		"end with mail":     {HookEvent{TurnEnd: true}, HookResult{Delivered: true}, state{now, shown, true, false}},
		"end with a repeat": {HookEvent{TurnEnd: true}, HookResult{Repeated: true}, state{now, shown, true, false}},
	} {
		s := Session{WorkedAt: worked, ShownAt: shown}
		s.RecordHook(time.UnixMicro(now), c.event, c.result)
		if got := (state{s.WorkedAt, s.ShownAt, s.Working, s.Greeted}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
