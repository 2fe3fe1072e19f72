package receipts

import "time"

// This file reduces what the hooks say to a course, and what the transcript says to a trace.

// Occasion says when a delivery is judged.
type Occasion uint8

// The values of Occasion.
const (
	AtRest       Occasion = iota // no hook runs, and the session is idle
	AtPrompt                     // the user or the host submits a prompt, possibly during a turn
	InTurn                       // the model has called a tool
	AtTurnEnd                    // the model has finished its answer
	AtCompaction                 // a summary has replaced the conversation
	AtResume                     // the host has loaded the conversation again
	AfterLeaving                 // no open session shows the conversation
)

// Moment is what the hooks say at an occasion.
type Moment struct {
	Occasion   Occasion
	Now        time.Time
	Transcript string    // of the conversation as it is now; Codex begins a new one when the user rewinds
	LastHookAt time.Time // for AtRest: when a hook of the session was last seen to run

	// These say, for AfterLeaving, that the next conversation begins with the messages of this one.
	IsCopied bool
	IsMoved  bool // the host has also passed on a turn that was under way

	// These describe a hook at a prompt or within a turn.
	Turn      string // the host's id of the turn; empty if this version of the host names none
	IsNewTurn bool   // the prompt begins a turn, although Turn is UnnamedTurn as before
	IsTyped   bool   // the user has typed the prompt
	IsWakeUp  bool   // the prompt is mail that was printed, as by a waiter
}

// UnnamedTurn stands for the current turn of a host whose hooks name none, but show where each begins.
const (
	UnnamedTurn = "current"
	earlierTurn = "earlier"
)

// isInTurn reports whether the moment is a hook that belongs to a turn.
func (m Moment) isInTurn() bool { return m.Occasion == AtPrompt || m.followsAnswer() }

// followsAnswer reports whether the moment is a hook that runs only after a request to the model.
func (m Moment) followsAnswer() bool { return m.Occasion == InTurn || m.Occasion == AtTurnEnd }

// Evidence is what a transcript says about a delivery. The zero value stands for one that cannot be read.
type Evidence struct {
	ChangedAt        time.Time
	HasUnknownFormat bool // it has entries, but none is recognized as a message

	// These need no knowledge of the format.
	IsFound  bool  // some line has the text
	IsWhole  bool  // the search could reach the end
	IsAbsent bool  // no line has the text, although the transcript has the session's greeting
	End      int64 // the offset after the last whole line that was searched

	// These are false if the format is not understood.
	IsKept         bool // the conversation has the text
	IsOnLastBranch bool // the transcript's last entry is or follows the text, so even if that was taken back, a resume restores it
	IsAnswered     bool // the model has answered it, if only with the call of a tool
	IsRolledBack   bool // the host has removed it together with that answer
	IsSummarized   bool // a compaction has removed it before any answer
	HasEnded       bool // a turn has ended since
	WasInterrupted bool // the user has stopped the last of those turns
}

const (
	// wakeUpTime is how long a host may take to submit the prompt of a wake-up.
	wakeUpTime = 5 * time.Second
	// RestTime is how long a session must have neither run a hook nor written its transcript to count as at rest. A host
	// seems idle while it takes up a queued prompt.
	RestTime = 2 * time.Second
	// detachedTurnTime is how long a turn without a session counts as running after its transcript has last changed. The
	// server that runs it may have died.
	detachedTurnTime = 15 * time.Minute
)

// course is what has become of a delivery's turn.
type course uint8

const (
	running    course = iota // it has not begun, or no further hook has run in it
	goingOn                  // a hook has run after its tools
	ending                   // the hook at its end is running
	finished                 // it has gone on, and is over
	stopped                  // it was cut short, and the session rests
	abandoned                // it was cut short, and another turn or conversation has followed
	overdue                  // it should have begun with a wake-up, but the session rests
	neverBegun               // it should have begun with a wake-up, but another turn or conversation has followed
	courses
)

// trace is what a transcript shows of a delivery.
type trace uint8

const (
	answered   trace = iota // the model has answered it, or a copy of the conversation goes on with it
	rolledBack              // the host has removed it together with the answer
	summarized              // a compaction has removed it before any answer
	kept                    // the present conversation has it, without an answer
	absent                  // the search for it has failed, although that for the greeting has not (RCPT-2.2)
	lacking                 // the present conversation does not seem to have it, by a search that has reached the end
	unreadable              // the transcript is missing, shorter than before, or too long to search
	foreign                 // the transcript has an unknown format
	traces
)

// follow adds what a hook says about the delivery's turn. Mail that was printed outside of a turn belongs to the next
// one. A wake-up may wait behind that, so it moves on to its own turn when that begins.
func (d Delivery) follow(m Moment) Delivery {
	if !m.isInTurn() {
		return d
	}
	if m.IsNewTurn && d.Turn != "" {
		d.Turn = earlierTurn
	}

	switch {
	case d.AwaitsTurn && m.IsWakeUp:
		d.Turn = m.Turn
		d.AwaitsTurn = false
		d.WentOn = false
	case d.Turn == "" && (!d.AwaitsTurn || m.followsAnswer()):
		d.Turn = m.Turn
	}
	d.WentOn = d.WentOn || m.followsAnswer() && m.Turn == d.Turn
	return d
}

// isOfStart reports whether the delivery was printed at the start of a session, and no turn has begun since.
func (d Delivery) isOfStart() bool { return d.Turn == "" && !d.AwaitsTurn && !d.IsReceived }

// hasNoWitness reports whether the host is too old to name its turns.
func (d Delivery) hasNoWitness(m Moment) bool {
	namesNoTurns := m.isInTurn() && m.Turn == ""
	hasNamedNothing := m.Occasion == AfterLeaving && d.Turn == "" && d.Transcript == ""
	return namesNoTurns || hasNamedNothing
}

func (d Delivery) courseAt(m Moment, e Evidence) course {
	isOver := d.isTurnOver(m, e)
	// A hook of a parallel tool can run although the user stops the turn before the next request.
	wasStoppedBeforeAnswer := e.WasInterrupted && (e.IsKept || e.IsAbsent)
	// The hooks say nothing about the mail of a session's start if the host runs no others.
	hasGoneOn := d.WentOn && !wasStoppedBeforeAnswer || d.isOfStart() && !e.IsFound && isOver
	mayLag := m.Occasion == AtRest && e.IsAbsent && !e.HasEnded

	switch {
	case hasGoneOn && isOver && !mayLag:
		return finished
	case hasGoneOn && m.Occasion == AtTurnEnd:
		return ending
	case hasGoneOn:
		return goingOn
	case !isOver:
		return running
	case d.AwaitsTurn && m.Occasion == AtRest:
		return overdue
	case d.AwaitsTurn:
		return neverBegun
	case m.Occasion == AtRest:
		return stopped
	}
	return abandoned
}

// isTurnOver reports whether the host will add nothing more to the delivery's turn.
func (d Delivery) isTurnOver(m Moment, e Evidence) bool {
	isOlder := func(at time.Time, age time.Duration) bool { return m.Now.Sub(at).Abs() >= age }
	hasRested := m.Occasion == AtRest && isOlder(e.ChangedAt, RestTime) && isOlder(m.LastHookAt, RestTime) && isOlder(d.At, RestTime)

	switch {
	case m.Occasion == AfterLeaving:
		runsInBackground := d.IsDetached && d.Turn != "" && !e.HasEnded && !isOlder(e.ChangedAt, detachedTurnTime)
		return !runsInBackground
	case d.Turn == "":
		isOverdue := d.AwaitsTurn && isOlder(d.At, wakeUpTime)
		return isOverdue && (hasRested || m.Occasion == AtPrompt)
	}
	isNextPrompt := m.Occasion == AtPrompt && m.Turn != d.Turn
	return hasRested || isNextPrompt || m.Occasion == AtResume
}

func (d Delivery) traceAt(m Moment, e Evidence) trace {
	isCopied := m.IsCopied && e.IsKept || m.IsMoved && e.IsOnLastBranch
	isPresent := m.Occasion != AfterLeaving && m.Transcript == d.Transcript
	isRestored := m.Occasion == AtResume && e.IsOnLastBranch
	// The transcript may lag behind the next prompt, unless it shows the end of the turn.
	mayLag := m.Occasion == AtPrompt && d.WentOn && m.Turn != d.Turn && !e.HasEnded

	switch {
	case e.IsAnswered, isCopied:
		return answered
	case e.HasUnknownFormat:
		return foreign
	case e.IsRolledBack:
		return rolledBack
	case e.IsSummarized && !e.WasInterrupted:
		return summarized
	case !e.IsWhole && !e.IsSummarized:
		return unreadable
	case isPresent && (e.IsKept || isRestored):
		return kept
	case e.IsAbsent && !mayLag:
		return absent
	}
	return lacking
}
