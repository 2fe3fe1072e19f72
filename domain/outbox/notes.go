package outbox

import "strings"

// These messages explain an entry's fields to users. They are never stored, and no rule reads them.
const (
	// ReasonInTurn is shown as the Reason of a pending entry that is waiting for its agent's turn to end.
	ReasonInTurn = "the agent has not finished its turn"
	// SameTextNote is shown before the LastError of an entry for which SameTextSent is set.
	SameTextNote = "another prompt with the same text was sent, so finding the text proves nothing"

	longTurnNote = "the agent's turn has lasted at least an hour"
)

// WithNotes returns a stored entry as it appears in listings and callbacks. Where applicable, its Reason and errors
// also note that it is waiting for a turn, that the wait has been long, and that an identical prompt was sent. Do not
// store the result, and do not call WithNotes on it again.
func (e Entry) WithNotes() Entry {
	if e.Status == StatusUnreadable {
		return e
	}
	if HasTurnMark(e) {
		e.Reason = ReasonInTurn
	}
	e.LastError = e.annotate(e.LastError)
	if e.Status == StatusParked {
		e.ParkedError = e.annotate(e.ParkedError)
	}
	return e
}

// annotate returns one of the entry's errors with the notes that apply, in at most MaxErrorBytes.
func (e Entry) annotate(text string) string {
	if IsLongTurn(e) {
		text = longTurnNote
	}
	if !e.SameTextSent {
		return text
	}
	text = strings.TrimSuffix(SameTextNote+"; "+text, "; ")
	return strings.ToValidUTF8(text[:min(len(text), MaxErrorBytes)], "")
}
