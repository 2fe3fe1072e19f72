// Package stops decides when an agent's stop is its user's turn (SEE-8). Hooks keep a [Task] for each
// session, and [Of] judges it. All times are Unix microseconds.
package stops

import "time"

// typedAhead is how soon after a turn a prompt must come to count as queued. Nobody reads and answers so fast.
const typedAhead = 2 * time.Second

// Origin says who has put an agent to work. Of several that come together, the highest counts.
type Origin uint8

// The values of Origin.
const (
	Nobody Origin = iota // there is nothing that would wake the agent
	Pass                 // the news that its checks have passed
	Others               // a timer, a program, a queue or another agent
	Sequel               // what continues its work: other news of its branch, an answer, or a job in the background
	User
)

// Task is the work that the user has last given a session, with what its hooks know of the current turn.
// The zero value means that the user has given it none.
type Task struct {
	GivenAt int64
	EndedAt int64 // when a turn of this work last ended; 0 before the first has
	SaidAt  int64 // as EndedAt, without the turns that have only acknowledged a pass
	WasLeft bool  // by then, the user had given work to another session, or had queued this behind long work
	// IsOvertaken says that others have put the agent to work since. Later turns are not part of this task.
	IsOvertaken bool
	// Commands is the fewest commands that were running in the background at one of its stops. When it falls,
	// something has ended that the work may have waited for, so the stop is a new one (SEE-8.8).
	Commands      int64
	Falls         int64 // how often Commands has fallen
	LeftSubagents bool  // subagents went on after its last turn, so that was no stop

	BeganAt     int64 // when the current turn began, or was last continued
	FollowsPass bool  // nothing but a pass has begun the current turn
	// Ends is how often the last turn has reached its end since the host began to count. If that turn still goes
	// on, hooks have continued it as often.
	Ends int64
}

// After returns the task after a prompt or mail has reached the agent. beginsTurn is false if the agent
// was at work already (SEE-8.1).
func (t Task) After(origin Origin, beginsTurn bool, now int64) Task {
	switch {
	case origin == Nobody:
		return t
	case origin == User:
		return Task{GivenAt: now, WasLeft: t.hasQueuedPromptAt(now), BeganAt: t.BeganAt, Ends: t.Ends}
	case origin == Others && beginsTurn:
		t.IsOvertaken = true
	}
	t.FollowsPass = origin == Pass && beginsTurn
	return t
}

// hasQueuedPromptAt reports whether a prompt has waited in the host for the end of long or unwatched work.
// Codex reports such a prompt only then, so it does not show that the user is there (SEE-8.5).
func (t Task) hasQueuedPromptAt(now int64) bool {
	return now-t.EndedAt < typedAhead.Microseconds() && (!t.isShort() || t.WasLeft)
}

func (t Task) isShort() bool { return t.EndedAt-t.GivenAt < shortTurn.Microseconds() }

// GivenToTimer returns the task after a prompt that only starts a loop. That is no work of the user's.
func (t Task) GivenToTimer() Task {
	t.GivenAt, t.WasLeft = 0, false
	return t
}

// End describes the end of a turn.
type End struct {
	At           int64
	UserAt       int64 // when the user last gave work to any session
	LastHookAt   int64 // when the session's previous hook ran
	Commands     int64 // how many go on running in the background
	HasSubagents bool  // some go on working there
	WasContinued bool  // a hook has kept the turn from ending before
}

// Includes reports whether a turn is part of the task. The one after the end of its command is, even if others
// have put the agent to work meanwhile (SEE-8.8).
func (t Task) Includes(end End) bool {
	return t.GivenAt != 0 && (!t.IsOvertaken || end.Commands < t.Commands)
}

// AfterEnd returns the task at the end of a turn.
func (t Task) AfterEnd(end End) Task {
	if t.Includes(end) {
		t = t.withCommandsAt(end)
		if !t.OnlyAcknowledgesPass(end.LastHookAt) {
			t.SaidAt = end.At
		}
		t.EndedAt, t.WasLeft = end.At, t.WasLeft || end.UserAt > t.GivenAt
	}
	t.FollowsPass, t.Ends = false, t.continuations(end.WasContinued)+1
	return t
}

// continuations returns how often hooks have continued a turn that now ends, as its host counts.
func (t Task) continuations(wasContinued bool) int64 {
	if !wasContinued {
		return 0
	}
	return t.Ends
}

// MayContinue reports whether a hook can continue a turn that now ends, in a host that allows that limit times in
// a row. A limit of 0 means none. wasContinued is as in [End] (HOOK-5.3).
func (t Task) MayContinue(limit int64, wasContinued bool) bool {
	return limit == 0 || t.continuations(wasContinued) < limit
}

// AfterRecount returns the task after its host has begun to count continuations anew within a turn.
func (t Task) AfterRecount() Task {
	t.Ends = 0
	return t
}

// withCommandsAt counts the commands that one of the task's turns leaves. Those that the agent starts after its
// first stop do not count, or each round of a review could notify.
func (t Task) withCommandsAt(end End) Task {
	switch {
	case t.EndedAt != 0 && end.Commands < t.Commands:
		t.Commands, t.Falls = end.Commands, t.Falls+1
	case t.EndedAt == 0 || t.LeftSubagents:
		t.Commands = end.Commands
	}
	t.LeftSubagents = end.HasSubagents
	return t
}

// awaitsMoreCommands reports whether the task's commands end one after another. Those that still run are then
// likely to end too (SEE-8.8).
func (t Task) awaitsMoreCommands() bool { return t.Falls > 1 && t.Commands > 0 }

// RestsSince returns when the work on the task ended, if the session last worked at a time. What the agent does
// for others does not count, or a frequent timer would keep it from ever coming to rest.
func (t Task) RestsSince(workedAt int64) int64 {
	if t.IsOvertaken {
		return t.EndedAt
	}
	return workedAt
}

// WithSubagentsUntil returns the task with the work that subagents have done after its last turn. Codex
// begins no turn when they end (SEE-5.1).
func (t Task) WithSubagentsUntil(at int64) Task {
	if t.EndedAt != 0 && !t.IsOvertaken {
		t.EndedAt, t.SaidAt = max(t.EndedAt, at), max(t.SaidAt, at)
	}
	return t
}

// OnlyAcknowledgesPass reports whether a pass has begun the turn, and the agent has used no tool in it.
// lastHookAt is when the session's previous hook ran (SEE-6.4).
func (t Task) OnlyAcknowledgesPass(lastHookAt int64) bool {
	return t.FollowsPass && lastHookAt <= t.BeganAt
}
