package stops

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
)

const (
	// shortTurn is how long a user may watch an agent work.
	shortTurn = time.Minute
	// absence is how long a user must give no work to any agent to count as away.
	absence = 5 * time.Minute
)

// Facts is everything that the stop of an open, attended session depends on.
type Facts struct {
	Task
	Now    int64
	UserAt int64 // when the user last gave work to any session

	IsIdle         bool  // a hook has ended its last turn, and no subagent works
	ActiveAt       int64 // when it last worked or was called back to work, or the checks of its pushes last changed
	IsUnderWay     bool  // as in waiting.Wait, for any of its branches
	MayGoOn        bool  // as in waiting.Session
	IsReminding    bool  // as Task.AwaitsReminder says
	HasEarlyReason bool  // an entry about its work is listed, and its notification is not due yet

	// CalledUntil is when the agent last sent the user a message in this task, or last waited for their answer to
	// one. It is 0 if there is none.
	CalledUntil int64
	RepliedAt   int64      // when the user last replied to it before its turn ended; 0 if they have not
	IsAnswered  bool       // the user has written to it since its turn ended
	Questions   []Question // its unanswered messages to other agents in this task
}

// Question is a message to another agent.
type Question struct {
	SentAt   int64
	IsFutile bool  // its reader is closed
	ActiveAt int64 // when its reader last worked, unless the user has given it other work since; else 0
}

// Stop says what the user is told about an agent that has stopped. The zero value means nothing.
type Stop struct {
	IsUsersTurn bool
	IsMailed    bool  // the agent's message to the user stands for the stop
	IsDue       bool  // the user is to be notified
	IsOverdue   bool  // and has been for MaxTypingDelay
	ToldSince   int64 // another notification about the agent from this time on has told of the stop
}

// Of returns the stop of a session: when an agent has come to rest after work that the user gave it, and no
// check of its work is running, it is the user's turn (SEE-8.2).
func Of(f Facts) Stop {
	hasStopped := f.IsIdle && f.EndedAt != 0
	if !hasStopped || f.WaitsForOthers() || f.IsReminding || f.IsAnswered {
		return Stop{}
	}

	afterPrompt := max(f.GivenAt, f.RepliedAt) + time.Second.Microseconds()   // messages and notifications have whole seconds
	if f.CalledUntil >= max(afterPrompt, f.SaidAt-shortTurn.Microseconds()) { // after more work, the agent may have more to say
		return Stop{IsUsersTurn: true, IsMailed: true, ToldSince: afterPrompt}
	}
	toldSince := max(afterPrompt, f.EndedAt-shortTurn.Microseconds())
	earlier := f
	earlier.Now -= MaxTypingDelay.Microseconds()
	return Stop{IsUsersTurn: true, IsDue: f.isDue(), IsOverdue: f.isDue() && earlier.isDue(), ToldSince: toldSince}
}

func (f Facts) isDue() bool {
	return waiting.HasRested(f.since(f.ActiveAt), f.MayGoOn) && !f.HasEarlyReason && f.mayBeUnseen()
}

// WaitsForOthers reports whether the agent's work goes on in its checks, or with another agent (SEE-8.3).
func (f Facts) WaitsForOthers() bool {
	return f.IsUnderWay || slices.ContainsFunc(f.Questions, f.mayBeAnswered)
}

// mayBeAnswered reports whether the agent still waits for the answer. Many messages need none, so it
// stops waiting once the reader has rested for a while (SEE-8.3).
func (f Facts) mayBeAnswered(q Question) bool {
	return !q.IsFutile && f.since(max(q.SentAt, q.ActiveAt)) < waiting.Patience
}

// mayBeUnseen reports whether the user may have missed the end of the work. After a short turn, a user who
// was still there and then goes on elsewhere has seen it (SEE-8.5).
func (f Facts) mayBeUnseen() bool {
	isAway := f.UserAt <= f.EndedAt && f.since(f.EndedAt) >= absence
	return !f.isShort() || f.WasLeft || isAway
}

func (f Facts) since(at int64) time.Duration { return time.Duration(f.Now-at) * time.Microsecond }
