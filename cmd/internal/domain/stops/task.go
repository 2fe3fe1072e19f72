// Package stops decides when an agent's stop is its user's turn (SEE-8). Hooks keep a [Task] for each
// session, and [Of] judges it. All times are Unix microseconds.
package stops

import (
	"strconv"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
)

// typedAhead is how soon after a turn a prompt must come to count as queued. Nobody reads and answers so fast.
const typedAhead = 2 * time.Second

// maxAwaited is how long in all reminders postpone the rest of an agent.
const maxAwaited = time.Hour

// Origin says who has put an agent to work. Of several that come together, the highest counts.
type Origin uint8

// The values of Origin.
const (
	Nobody   Origin = iota // there is nothing that would wake the agent
	Pass                   // the news that its checks have passed
	Others                 // a timer, a program, a queue or another agent
	Sequel                 // what continues its work: other news of its branch, or an answer
	HostTask               // the host's report on a command or a subagent in the background
	OwnNote                // a message that the agent has sent itself, as at the end of a long command
	Reminder               // one that it has scheduled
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
	Commands    int64 // how many were running in the background at its last stop
	// Rounds is how often further work has ended since its first stop, which makes a stop a new one (SEE-8.8).
	Rounds       int64
	EndsReminder bool // a reminder has begun the last of those

	IdleSince  int64         // when the session's last turn ended, whether or not it was the user's work
	RemindedAt int64         // when a reminder last began a turn
	Awaited    time.Duration // how long the agent has been idle before its reminders came

	Cause       Origin // the highest origin of what has reached the agent in the current turn
	IsPrompted  bool   // a prompt, a wake-up or a hook has begun that turn
	BeganAt     int64  // when the current turn began, or was last continued
	FollowsPass bool   // nothing but a pass has begun the current turn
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
		return Task{GivenAt: now, WasLeft: t.hasQueuedPromptAt(now), BeganAt: t.BeganAt, Ends: t.Ends, IsPrompted: t.IsPrompted}
	case origin == Others && beginsTurn:
		t.IsOvertaken = true
	case origin == Reminder && beginsTurn && t.IdleSince != 0:
		t.Awaited, t.RemindedAt = t.Awaited+time.Duration(now-t.IdleSince)*time.Microsecond, now
	}
	t.Cause = max(t.Cause, origin)
	t.FollowsPass = origin == Pass && beginsTurn
	return t
}

// hasQueuedPromptAt reports whether a prompt has waited in the host for the end of long or unwatched work.
// Codex reports such a prompt only then, so it does not show that the user is there (SEE-8.5).
func (t Task) hasQueuedPromptAt(now int64) bool {
	return now-t.EndedAt < typedAhead.Microseconds() && (!t.isShort() || t.WasLeft)
}

func (t Task) isShort() bool { return t.EndedAt-t.GivenAt < shortTurn.Microseconds() }

// GivenToTimer returns the task after a prompt that only starts a loop. That is not the user's work.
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
	WasContinued bool  // a hook has kept the turn from ending before
}

// Includes reports whether a turn is part of the task. The one after its reminder, or after the end of its command,
// is, even if others have put the agent to work meanwhile (SEE-8.8).
func (t Task) Includes(end End) bool {
	return t.GivenAt != 0 && (!t.IsOvertaken || t.Cause == Reminder || end.Commands < t.Commands)
}

// OriginOfReminder returns the origin of a reminder that the agent has set at a time. One that it has set
// while it worked for others is not the user's work.
func (t Task) OriginOfReminder(setAt int64) Origin {
	if t.IsOvertaken && setAt > t.EndedAt {
		return Sequel
	}
	return Reminder
}

// RemindersCountFrom returns since when a reminder must have been set to be one that the agent waits for. An older
// one must not hide the result of newer work (SEE-4.16).
func (t Task) RemindersCountFrom() int64 { return max(t.GivenAt, t.RemindedAt) }

// AwaitsReminder reports whether a reminder postpones the agent's rest. dueAt is 0 if there is none (SEE-4.16).
func (t Task) AwaitsReminder(dueAt, now int64) bool {
	wait, delay := time.Duration(dueAt-t.IdleSince)*time.Microsecond, time.Duration(now-dueAt)*time.Microsecond
	return dueAt != 0 && t.Awaited+wait <= maxAwaited && delay < waiting.Patience
}

// AfterEnd returns the task at the end of a turn.
func (t Task) AfterEnd(end End) Task {
	if t.Includes(end) {
		if t.isFurtherWork(end) {
			t.Rounds, t.EndsReminder = t.Rounds+1, t.Cause == Reminder
		}
		t.Commands = end.Commands
		if !t.OnlyAcknowledgesPass(end.LastHookAt) {
			t.SaidAt = end.At
		}
		t.EndedAt, t.WasLeft = end.At, t.WasLeft || end.UserAt > t.GivenAt
	}
	t.FollowsPass, t.Ends = false, t.continuations(end.WasContinued)+1
	t.IdleSince, t.Cause, t.IsPrompted = end.At, Nobody, false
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

// AfterRecount returns the task after its host has reset its count of continuations within a turn.
func (t Task) AfterRecount() Task {
	t.Ends = 0
	return t
}

// isFurtherWork reports whether a turn has followed up something that the agent had left running or waiting. A monitor
// reports many times while it runs, so a host's report counts only if fewer commands run than before, or none.
func (t Task) isFurtherWork(end End) bool {
	hasEnded := end.Commands < t.Commands || t.Cause == HostTask && end.Commands == 0
	return t.EndedAt != 0 && (hasEnded || t.Cause == OwnNote || t.Cause == Reminder)
}

// Occasion tells the stops of a task apart that notify. An agent that keeps reminding itself does so once, and
// once more when it has set no further reminder (SEE-8.8).
func (t Task) Occasion(hasReminder bool) string {
	if t.EndsReminder && hasReminder {
		return "reminding"
	}
	return strconv.FormatInt(t.Rounds, 10)
}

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
