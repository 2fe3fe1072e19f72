package receipts

import "time"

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
	ChangedAt time.Time

	// These need no knowledge of the format.
	IsFound  bool  // some line has the text
	IsAbsent bool  // none has it up to the end, although the transcript has the session's greeting
	IsCutOff bool  // the search has reached its limit before the end
	End      int64 // the offset after the last whole line that was searched

	// These are false if the format is not understood.
	IsKept         bool // the conversation has the text
	IsOnLastBranch bool // the transcript's last entry is or follows the text, so even if that was taken back, a resume restores it
	IsAnswered     bool // the model has answered it, if only with the call of a tool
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
)

// After decides whether the delivery is received, lost with a Cause, or still unconfirmed at a moment, and returns it with
// that result (RCPT-2, RCPT-3). It calls examine at most once, and only if the transcript matters.
func (d Delivery) After(m Moment, examine func(Printing) Evidence) Delivery {
	d = d.follow(m)
	if !d.IsUnconfirmed() {
		return d
	}
	namesNoTurns := m.isInTurn() && m.Turn == ""
	hasNamedNothing := m.Occasion == AfterLeaving && d.Turn == "" && d.Transcript == ""
	if namesNoTurns || hasNamedNothing {
		return d.received()
	}

	e := examine(d.Printing)
	switch {
	case e.IsAnswered:
		return d.received()
	case e.IsSummarized && !e.WasInterrupted:
		return d.lost(Compacted)
	case d.hasGoneOn(e):
		return d.afterGoingOn(m, e)
	case d.isTurnOver(m, e):
		return d.afterBeingCutShort(m, e)
	}
	return d
}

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

// hasGoneOn reports whether the delivery counts as received unless the transcript proves otherwise.
func (d Delivery) hasGoneOn(e Evidence) bool {
	if d.WentOn {
		wasStoppedBeforeAnswer := e.IsKept && e.WasInterrupted // the later hook was that of a parallel tool
		return !wasStoppedBeforeAnswer
	}

	// The hooks say nothing about mail of a session's start if the host runs no others.
	isOfStart := d.Turn == "" && !d.AwaitsTurn
	return isOfStart && !e.IsFound
}

// isTurnOver reports whether the host will add nothing more to the delivery's turn.
func (d Delivery) isTurnOver(m Moment, e Evidence) bool {
	isLongAgo := func(at time.Time) bool { return m.Now.Sub(at).Abs() >= RestTime }
	hasRested := m.Occasion == AtRest && isLongAgo(e.ChangedAt) && isLongAgo(m.LastHookAt)
	switch {
	case m.Occasion == AfterLeaving:
		return true
	case d.Turn == "":
		isOverdue := d.AwaitsTurn && m.Now.Sub(d.At).Abs() >= wakeUpTime
		return isOverdue && (hasRested || m.Occasion == AtPrompt)
	}
	isNextPrompt := m.Occasion == AtPrompt && m.Turn != d.Turn
	return hasRested || isNextPrompt || m.Occasion == AtResume
}

// afterGoingOn judges a delivery that is received unless it is provably absent (RCPT-2).
func (d Delivery) afterGoingOn(m Moment, e Evidence) Delivery {
	isOver := d.isTurnOver(m, e)
	if !e.IsAbsent {
		mayYetBeSummarized := e.IsKept && !e.IsCutOff && m.Occasion != AtTurnEnd
		if !isOver && (mayYetBeSummarized || !d.WentOn) {
			return d
		}
		return d.received()
	}

	hasHostEnded := m.Occasion == AtResume || m.Occasion == AfterLeaving
	switch {
	case !isOver && !e.HasEnded:
		d.Offset = e.End // so each hook of a long turn reads only what is new
		return d
	case !isOver:
		return d
	case e.WasInterrupted:
		return d.lost(Interrupted)
	case e.HasEnded, hasHostEnded:
		return d.lost(Dropped)
	case m.Occasion == AtRest: // the transcript may lag
		return d
	}
	return d.received()
}

// afterBeingCutShort judges a delivery that is lost unless the present conversation has kept it (RCPT-3).
func (d Delivery) afterBeingCutShort(m Moment, e Evidence) Delivery {
	isPresent := m.Occasion != AfterLeaving && m.Transcript == d.Transcript
	isKept := isPresent && (e.IsKept || e.IsOnLastBranch && m.Occasion == AtResume)
	switch {
	case m.IsCopied && e.IsKept, m.IsMoved && e.IsOnLastBranch:
		return d.received()
	case !isKept && d.AwaitsTurn && e.IsAbsent:
		return d.lost(NoTurn)
	case m.Occasion == AtRest && (isKept || d.AwaitsTurn):
		return d
	case !isKept && d.AwaitsTurn:
		d.IsQuiet = true // without proof, it must not start another wake-up
		return d.lost(NoTurn)
	case !isKept:
		return d.lost(Interrupted)
	}

	// The model has yet to answer it, so it belongs to the next turn.
	d.Turn = m.Turn
	d.AwaitsTurn = false
	d.WentOn = false
	return d
}

func (d Delivery) received() Delivery {
	d.IsReceived = true
	return d
}

func (d Delivery) lost(cause Cause) Delivery {
	d.Cause = cause
	return d
}
