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
	WasLeft bool  // by then, the user had given work to another session, or had queued this behind long work
	// IsOvertaken says that others have put the agent to work since. Later turns are not part of this task.
	IsOvertaken bool

	BeganAt       int64 // when the current turn began, or was last continued
	FollowsPass   bool  // nothing but a pass has begun the current turn
	Continuations int64 // how often in a row hooks have kept that turn from ending
}

// After returns the task after a prompt or mail has reached the agent. beginsTurn is false if the agent
// was at work already (SEE-8.1).
func (t Task) After(origin Origin, beginsTurn bool, now int64) Task {
	switch {
	case origin == Nobody:
		return t
	case origin == User:
		return Task{GivenAt: now, WasLeft: t.hasQueuedPromptAt(now), BeganAt: t.BeganAt, Continuations: t.Continuations}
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

// WithTimer returns the task of a session whose host will submit prompts by itself. Those look like the
// user's, so the timer has taken over the work.
func (t Task) WithTimer() Task {
	t.GivenAt, t.EndedAt, t.WasLeft = 0, 0, false
	return t
}

// AfterEnd returns the task at the end of a turn. userAt is when the user last gave work to any session, and
// wasContinued says that a hook has kept the turn from ending before.
func (t Task) AfterEnd(now, userAt int64, wasContinued bool) Task {
	if t.GivenAt != 0 && !t.IsOvertaken {
		t.EndedAt, t.WasLeft = now, t.WasLeft || userAt > t.GivenAt
	}
	if t.FollowsPass = false; wasContinued {
		t.Continuations++
	} else {
		t.Continuations = 0
	}
	return t
}

// WithSubagentsUntil returns the task with the work that subagents have done after its last turn. Codex
// begins no turn when they end (SEE-5.1).
func (t Task) WithSubagentsUntil(at int64) Task {
	if t.EndedAt != 0 && !t.IsOvertaken {
		t.EndedAt = max(t.EndedAt, at)
	}
	return t
}

// OnlyAcknowledgesPass reports whether a pass has begun the turn, and the agent has used no tool in it.
// lastHookAt is when the session's previous hook ran (SEE-6.4).
func (t Task) OnlyAcknowledgesPass(lastHookAt int64) bool {
	return t.FollowsPass && lastHookAt <= t.BeganAt
}
