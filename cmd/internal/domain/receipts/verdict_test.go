package receipts

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// hearing is a delivery with its two witnesses.
type hearing struct {
	d Delivery
	m Moment
	e Evidence
}

const (
	unconfirmed = "unconfirmed"
	isReceived  = "received"
)

var printedAt = time.Unix(1000, 0)

// nextPrompt is a delivery of the turn "first", a minute later. Its transcript shows nothing up to its end.
func nextPrompt() hearing {
	return hearing{
		d: Delivery{Content: Content{Items: []int64{7}}, Printing: Printing{At: printedAt, Turn: "first", Transcript: "own"}},
		m: Moment{Occasion: AtPrompt, Turn: "second", Transcript: "own", Now: printedAt.Add(time.Minute)},
		e: Evidence{ChangedAt: printedAt, IsWhole: true},
	}
}

func (h *hearing) after() Delivery { return h.d.After(h.m, func(Printing) Evidence { return h.e }) }

func outcome(h hearing) string {
	switch d := h.after(); {
	case d.IsReceived:
		return isReceived
	case d.Cause != "":
		return string(d.Cause)
	}
	return unconfirmed
}

// at makes the moment one without a turn.
func (h *hearing) at(occasion Occasion) {
	h.m.Occasion = occasion
	h.m.Turn = ""
}

// inOwnTurn makes the moment a hook of the delivery's turn.
func (h *hearing) inOwnTurn(occasion Occasion) {
	h.m.Occasion = occasion
	h.m.Turn = "first"
}

// What can become of mail.
const (
	has   = "received"
	open  = "unconfirmed"
	named = "named"
	lost  = "lost"
	wakes = "lost, and wakes the session"
)

// Each cell is reached from real facts, so a row or a column that no facts select fails too.
// Rules: RCPT-1.3, RCPT-2.1, RCPT-3.1, RCPT-3.4, RCPT-3.6, RCPT-6.3, RCPT-7.1
func TestEachCellOfTheRule(t *testing.T) {
	columns := [courses]func(*hearing){
		running:    func(h *hearing) { h.inOwnTurn(AtPrompt) },
		goingOn:    func(h *hearing) { h.inOwnTurn(InTurn) },
		ending:     func(h *hearing) { h.inOwnTurn(AtTurnEnd) },
		finished:   func(h *hearing) { h.d.WentOn, h.e.HasEnded = true, true },
		stopped:    func(h *hearing) { h.at(AtRest) },
		abandoned:  func(*hearing) {},
		overdue:    func(h *hearing) { h.at(AtRest); h.d.Turn, h.d.AwaitsTurn = "", true },
		neverBegun: func(h *hearing) { h.d.Turn, h.d.AwaitsTurn = "", true },
	}
	rows := [traces]struct {
		change func(*Evidence)
		want   [courses]string
	}{
		answered:   {func(e *Evidence) { e.IsAnswered = true }, [courses]string{has, has, has, has, has, has, has, has}},
		rolledBack: {func(e *Evidence) { e.IsRolledBack = true }, [courses]string{named, named, named, named, named, named, named, named}},
		summarized: {func(e *Evidence) { e.IsSummarized = true }, [courses]string{lost, wakes, wakes, wakes, lost, lost, lost, lost}},
		kept:       {func(e *Evidence) { e.IsKept = true }, [courses]string{open, open, has, has, open, open, open, open}},
		absent:     {func(e *Evidence) { e.IsAbsent = true }, [courses]string{open, open, open, wakes, lost, lost, wakes, wakes}},
		lacking:    {func(*Evidence) {}, [courses]string{open, has, has, has, lost, lost, open, lost}},
		unreadable: {func(e *Evidence) { e.IsWhole = false }, [courses]string{open, has, has, named, open, named, open, named}},
		foreign:    {func(e *Evidence) { e.HasUnknownFormat = true }, [courses]string{open, has, has, has, open, named, open, named}},
	}

	for row, r := range rows {
		for column, want := range r.want {
			h := nextPrompt()
			r.change(&h.e)
			columns[column](&h)

			followed := h.d.follow(h.m)
			isInCell := followed.traceAt(h.m, h.e) == trace(row) && followed.courseAt(h.m, h.e) == course(column)
			if got := wordFor(h.after()); got != want || !isInCell {
				t.Errorf("row %d, column %d: got %s, want %s; the facts select that cell: %v", row, column, got, want, isInCell)
			}
		}
	}
}

func wordFor(d Delivery) string {
	switch {
	case d.IsReceived:
		return has
	case d.IsUnconfirmed():
		return open
	case d.Wakes(nil):
		return wakes
	case d.isLost():
		return lost
	}
	return named
}

// Rules: RCPT-3.5
func TestALossIsWithdrawnIfTheConversationHasTheMail(t *testing.T) {
	lost := nextPrompt()
	lost.d.Cause = Interrupted

	check := table.Of(t, lost, outcome)
	check("nothing new is known", string(Interrupted), nil)
	check("its transcript has gone since", string(Interrupted), func(h *hearing) { h.e.IsWhole = false })
	check("the model has answered it", isReceived, func(h *hearing) { h.e.IsAnswered = true })
	check("it was in doubt, and is found", isReceived, func(h *hearing) { h.d.Cause, h.e.IsAnswered = InDoubt, true })
	check("a resume has restored it", unconfirmed, func(h *hearing) { h.at(AtResume); h.e.IsOnLastBranch = true })
	check("only the conversation that was left has it", string(Interrupted), func(h *hearing) { h.e.IsKept, h.m.Transcript = true, "new" })
	check("its wake-up comes late", unconfirmed, func(h *hearing) { h.d.Cause, h.d.AwaitsTurn, h.m.IsWakeUp = NoTurn, true, true })
	check("it was answered off the screen", string(OffScreen), func(h *hearing) { h.d.Cause, h.e.IsAnswered = OffScreen, true })
}

// Rules: RCPT-3.7
func TestATurnThatStillRunsHasNotBeenLeft(t *testing.T) {
	left := nextPrompt()
	left.at(AfterLeaving)
	left.d.IsDetached = true

	lost := string(Interrupted)
	check := table.Of(t, left, outcome)
	check("it runs in the host's server", unconfirmed, nil)
	check("it ends with its session", lost, func(h *hearing) { h.d.IsDetached = false })
	check("it has ended", lost, func(h *hearing) { h.e.HasEnded = true })
	check("it has been silent for long", lost, func(h *hearing) { h.m.Now = printedAt.Add(time.Hour) })
	check("it has not begun", lost, func(h *hearing) { h.d.Turn, h.e.IsFound = "", true })
}

// Rules: RCPT-3.1, RCPT-3.2, RCPT-3.3, RCPT-6.3
func TestMailOfATurnThatWasCutShortIsLostUnlessItWasKept(t *testing.T) {
	lost := string(Interrupted)
	check := table.Of(t, nextPrompt(), outcome)
	check("nothing shows it", lost, nil)
	check("it is on a dead branch", lost, func(h *hearing) { h.e.IsFound, h.e.IsOnLastBranch = true, true })
	check("the conversation has kept it", unconfirmed, func(h *hearing) { h.e.IsKept = true })
	check("the model has answered it", isReceived, func(h *hearing) { h.e.IsAnswered = true })
	check("the host names no turns", isReceived, func(h *hearing) { h.m.Turn = "" })
	check("it was confirmed before", isReceived, func(h *hearing) { h.d.IsReceived = true })
	check("the search has not reached the end", string(InDoubt), func(h *hearing) { h.e.IsWhole = false })
	check("a mention cannot be found either", isReceived, func(h *hearing) { h.e.IsWhole, h.d.Form = false, Mention })
	check("nor can a note about jobs", lost, func(h *hearing) { h.e.IsWhole, h.d.IsAboutJobs = false, true })

	check("an unnamed turn begins", lost, func(h *hearing) { h.d.Turn, h.m.Turn, h.m.IsNewTurn = UnnamedTurn, UnnamedTurn, true })
	check("the prompt is queued in its turn", unconfirmed, func(h *hearing) { h.inOwnTurn(AtPrompt) })
	check("a queued prompt has begun another turn", unconfirmed, func(h *hearing) { h.m.Occasion = InTurn })
	check("the session rests", lost, func(h *hearing) { h.at(AtRest) })
	check("it has only just come to rest", unconfirmed, func(h *hearing) { h.at(AtRest); h.e.ChangedAt = h.m.Now })
	check("a hook has just run", unconfirmed, func(h *hearing) { h.at(AtRest); h.m.LastHookAt = h.m.Now })
	check("it has only just been printed", unconfirmed, func(h *hearing) { h.at(AtRest); h.d.At = h.m.Now })
	check("it rests, and has kept it", unconfirmed, func(h *hearing) { h.at(AtRest); h.e.IsKept = true })

	check("the user has rewound to a new transcript", lost, func(h *hearing) { h.e.IsKept, h.m.Transcript = true, "new" })
	check("the user has left the conversation", lost, func(h *hearing) { h.at(AfterLeaving); h.e.IsKept = true })
	check("the user has left after an answer", isReceived, func(h *hearing) { h.at(AfterLeaving); h.e.IsAnswered = true })
	check("the user goes on in a copy", isReceived, func(h *hearing) { h.at(AfterLeaving); h.m.IsCopied, h.e.IsKept = true, true })
	check("the copy lacks a prompt that was taken back", lost, func(h *hearing) { h.at(AfterLeaving); h.m.IsCopied, h.e.IsOnLastBranch = true, true })
	check("its turn has moved to the background", isReceived, func(h *hearing) { h.at(AfterLeaving); h.m.IsMoved, h.e.IsOnLastBranch = true, true })
	check("the conversation has moved without it", lost, func(h *hearing) { h.at(AfterLeaving); h.m.IsMoved = true })
	check("the conversation is resumed", lost, func(h *hearing) { h.at(AtResume) })
	check("it is resumed, and ends with the mail", unconfirmed, func(h *hearing) { h.at(AtResume); h.e.IsOnLastBranch = true })

	check("only a summarizer has read it", string(Compacted), func(h *hearing) { h.at(AtCompaction); h.e.IsSummarized = true })
	check("it was summarized after Esc", lost, func(h *hearing) { h.e.IsSummarized, h.e.WasInterrupted = true, true })
	check("a compaction has kept it", unconfirmed, func(h *hearing) { h.at(AtCompaction) })
}

// Rules: RCPT-2.1, RCPT-2.2
func TestMailOfATurnThatWentOnIsReceivedUnlessItIsProvablyAbsent(t *testing.T) {
	proven := nextPrompt()
	proven.d.WentOn = true
	proven.e.IsAbsent, proven.e.HasEnded = true, true
	kept := Evidence{IsFound: true, IsKept: true, IsWhole: true}

	check := table.Of(t, proven, outcome)
	check("the turn is over without it", string(Dropped), nil)
	check("the user has stopped that turn", string(Interrupted), func(h *hearing) { h.e.WasInterrupted = true })
	check("nothing proves it absent", isReceived, func(h *hearing) { h.e.IsAbsent = false })
	check("the transcript does not show the end", isReceived, func(h *hearing) { h.e.HasEnded = false })
	check("the session rests", string(Dropped), func(h *hearing) { h.at(AtRest) })
	check("it rests, and the transcript lags", unconfirmed, func(h *hearing) { h.at(AtRest); h.e.HasEnded = false })
	check("the host was killed", string(Dropped), func(h *hearing) { h.at(AfterLeaving); h.e.HasEnded = false })
	check("it was killed and resumed", string(Dropped), func(h *hearing) { h.at(AtResume); h.e.HasEnded = false })
	check("the turn is only ending", unconfirmed, func(h *hearing) { h.inOwnTurn(AtTurnEnd) })

	check("a hook after tools has no proof", isReceived, func(h *hearing) { h.inOwnTurn(InTurn); h.d.WentOn, h.e = false, Evidence{} })
	check("a parallel tool has ended", unconfirmed, func(h *hearing) { h.inOwnTurn(InTurn); h.e = kept })
	check("the turn has outgrown the search", isReceived, func(h *hearing) { h.inOwnTurn(InTurn); h.e = kept; h.e.IsWhole = false })
	check("the turn ends with it", isReceived, func(h *hearing) { h.inOwnTurn(AtTurnEnd); h.e = kept })
	check("the user has left with it", isReceived, func(h *hearing) { h.at(AfterLeaving); h.e = kept })
	check("the user has stopped it and left", string(Interrupted), func(h *hearing) { h.at(AfterLeaving); h.e = kept; h.e.WasInterrupted = true })
}

// Rules: RCPT-3.4
func TestAWakeUpIsLostIfItBeginsNoTurn(t *testing.T) {
	wakeUp := nextPrompt()
	wakeUp.d.Turn, wakeUp.d.AwaitsTurn = "", true
	wakeUp.e.IsAbsent = true

	check := table.Of(t, wakeUp, outcome)
	check("another prompt comes instead", string(NoTurn), nil)
	check("that prompt may have overtaken it", unconfirmed, func(h *hearing) { h.m.Now = printedAt.Add(time.Second) })
	check("its own prompt comes late", unconfirmed, func(h *hearing) { h.m.IsWakeUp = true })
	check("its prompt follows another turn", unconfirmed, func(h *hearing) { h.m.IsWakeUp, h.d.Turn, h.d.WentOn, h.e.HasEnded = true, "first", true, true })
	check("the session rests", string(NoTurn), func(h *hearing) { h.at(AtRest) })
	check("it rests, and nothing proves the loss", unconfirmed, func(h *hearing) { h.at(AtRest); h.e.IsAbsent = false })
	check("the host resumes in the same process", unconfirmed, func(h *hearing) { h.at(AtResume) })
	check("the host has ended", string(NoTurn), func(h *hearing) { h.at(AfterLeaving); h.m.Now = printedAt })
	check("it has never named a transcript", isReceived, func(h *hearing) { h.at(AfterLeaving); h.d.Transcript = "" })
	check("it has named a turn", string(Dropped), func(h *hearing) { h.at(AfterLeaving); h.d.Transcript, h.d.Turn, h.d.WentOn = "", "first", true })
	check("a turn ends without a prompt's hook", isReceived, func(h *hearing) { h.m.Occasion, h.e.IsAbsent = AtTurnEnd, false })

	wakes := table.Of(t, wakeUp, func(h hearing) bool { return h.after().Wakes(nil) })
	wakes("the loss is proven", true, nil)
	wakes("the transcript proves nothing", false, func(h *hearing) { h.e.IsAbsent = false })
}

func TestMailOfASessionsStartBelongsToTheNextTurn(t *testing.T) {
	start := nextPrompt()
	start.d.Turn = ""

	check := table.Of(t, start, outcome)
	check("that turn begins", unconfirmed, nil)
	check("an unnamed turn begins", unconfirmed, func(h *hearing) { h.m.Turn, h.m.IsNewTurn = UnnamedTurn, true })
	check("a second hook runs at the start", unconfirmed, func(h *hearing) { h.at(AtResume) })
	check("the host runs no other hook", isReceived, func(h *hearing) { h.at(AfterLeaving) })
	check("it has ended before any answer", string(Interrupted), func(h *hearing) { h.at(AfterLeaving); h.e.IsFound = true })
	if turn := start.after().Turn; turn != "second" {
		t.Errorf("its turn is %q", turn)
	}
}

func TestKeptMailJoinsTheNextTurn(t *testing.T) {
	h := nextPrompt()
	h.d.WentOn = true
	h.e = Evidence{IsKept: true, IsWhole: true, WasInterrupted: true}
	if d := h.after(); d.Turn != "second" || d.WentOn {
		t.Errorf("it is %+v", d)
	}
}

// Rules: RCPT-6.2
func TestASearchWithoutResultIsNotRepeated(t *testing.T) {
	absent := nextPrompt()
	absent.inOwnTurn(InTurn)
	absent.e.IsAbsent, absent.e.End = true, 70

	check := table.Of(t, absent, func(h hearing) int64 { return h.after().Offset })
	check("the turn goes on", 70, nil)
	check("the next search must see the turn's end", 0, func(h *hearing) { h.e.HasEnded = true })
}
