package receipts

// verdict is what happens to a delivery.
type verdict uint8

const (
	wait        verdict = iota // it stays unconfirmed
	received                   // its text is never printed again
	nextTurn                   // it stays unconfirmed, and belongs to the conversation's next turn
	mention                    // one line names it with the next prompt
	interrupted                // it is lost, and waits for the next prompt
	dropped                    // it is lost, and may wake the session
	compacted                  // likewise
	noTurn                     // likewise
	noTurnQuiet                // it is lost, but without proof it must not start another wake-up
)

// verdictFor is the whole rule of receipts (RCPT-1.3, RCPT-2, RCPT-3). witnesses.go defines its rows and columns.
//
// Only a transcript that was read to its end can make mail lost. If the turn has gone on, that also needs the greeting.
func verdictFor(t trace, c course) verdict {
	return [traces][courses]verdict{
		// The columns: running, goingOn, ending, finished, stopped, abandoned, overdue, neverBegun.
		answered:   {received, received, received, received, received, received, received, received},
		rolledBack: {mention, mention, mention, mention, mention, mention, mention, mention},
		summarized: {compacted, compacted, compacted, compacted, compacted, compacted, compacted, compacted},
		kept:       {wait, wait, received, received, wait, nextTurn, wait, nextTurn},
		absent:     {wait, wait, wait, dropped, interrupted, interrupted, noTurn, noTurn},
		lacking:    {wait, received, received, received, interrupted, interrupted, wait, noTurnQuiet},
		unreadable: {wait, received, received, mention, wait, mention, wait, mention},
		foreign:    {wait, received, received, received, wait, mention, wait, mention},
	}[t][c]
}

// After returns the delivery with the verdict at a moment. It calls examine at most once, and only if the transcript
// matters.
//
// A loss is withdrawn if the conversation turns out to have the mail. A model that thinks can look like a session at
// rest, and a resume restores a prompt that was taken back (RCPT-3.5).
func (d Delivery) After(m Moment, examine func(Printing) Evidence) Delivery {
	isLateWakeUp := d.Cause == NoTurn && d.AwaitsTurn && m.IsWakeUp && m.Transcript == d.Transcript
	d = d.follow(m)
	mayBeWrong := d.isLost() || d.Cause == InDoubt
	switch {
	case !d.IsUnconfirmed() && !mayBeWrong:
		return d
	case d.IsUnconfirmed() && d.hasNoWitness(m):
		return d.with(received, m)
	}

	e := examine(d.Printing)
	t, c := d.traceAt(m, e), d.courseAt(m, e)
	if mayBeWrong && t != answered && t != kept && !isLateWakeUp {
		return d
	}
	d.Cause = ""

	if isLongTurn := t == absent && c == goingOn && !e.HasEnded; isLongTurn {
		d.Offset = e.End // so each of its hooks reads only what is new
	}
	return d.with(verdictFor(t, c), m)
}

func (d Delivery) with(v verdict, m Moment) Delivery {
	switch v {
	case wait:
	case received:
		d.IsReceived = true
	case nextTurn:
		d.Turn = m.Turn
		d.AwaitsTurn = false
		d.WentOn = false
	case mention:
		return d.inDoubt()
	case interrupted:
		d.Cause = Interrupted
	case dropped:
		d.Cause = Dropped
	case compacted:
		d.Cause = Compacted
	case noTurn, noTurnQuiet:
		d.Cause = NoTurn
		d.IsQuiet = d.IsQuiet || v == noTurnQuiet
	}
	return d
}

// inDoubt returns a delivery of which nobody can tell whether it has arrived (RCPT-3.6).
func (d Delivery) inDoubt() Delivery {
	switch {
	case d.IsAboutJobs: // a note that says what holds now does no harm twice
		d.Cause = Interrupted
	case d.Form == Mention, len(d.Items) == 0:
		d.IsReceived = true
	default:
		d.Cause = InDoubt
	}
	return d
}
