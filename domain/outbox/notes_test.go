package outbox

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Scripts may compare these sentences.
// Rules: OUT-19.5, OUT-23.3, OUT-23.7
func TestNotesShowAWaitAndAnEqualText(t *testing.T) {
	const (
		inTurn   = "the agent has not finished its turn"
		longTurn = "the agent's turn has lasted at least an hour"
		sameText = "another prompt with the same text was sent, so finding the text proves nothing"
	)
	type texts struct{ reason, lastError, parkedError string }
	waits := func(e *Entry, length time.Duration) { e.TurnWaitSince, e.NextAttemptAt = at().Add(-length), at() }
	park := func(e *Entry) { e.Status, e.Reason, e.ParkedError = StatusParked, "deploy", "earlier" }

	check := table.Of(t, Entry{Status: StatusPending, LastError: "refused"}, func(e Entry) texts {
		e = e.WithNotes()
		return texts{e.Reason, e.LastError, e.ParkedError}
	})
	check("there is nothing to note", texts{lastError: "refused"}, nil)
	check("it waits for a retry", texts{lastError: "refused"}, func(e *Entry) { e.NextAttemptAt = at() })
	check("it waits for a turn", texts{reason: inTurn, lastError: "refused"}, func(e *Entry) { waits(e, time.Minute) })
	check("it has waited an hour", texts{reason: inTurn, lastError: longTurn}, func(e *Entry) { waits(e, hour) })
	check("it was parked after that", texts{"deploy", longTurn, longTurn}, func(e *Entry) { waits(e, hour); park(e) })
	check("an equal text was sent", texts{lastError: sameText + "; refused"}, func(e *Entry) { e.SameTextSent = true })
	check("it also has no error", texts{lastError: sameText}, func(e *Entry) { e.SameTextSent, e.LastError = true, "" })
	check("it is also parked", texts{"deploy", sameText + "; refused", sameText + "; earlier"}, func(e *Entry) { e.SameTextSent = true; park(e) })
	check("it is unreadable", texts{lastError: "refused"}, func(e *Entry) { e.SameTextSent, e.Status = true, StatusUnreadable })
}

// Rules: OUT-19.5
func TestANoteKeepsAnErrorWithinItsLimit(t *testing.T) {
	e := Entry{SameTextSent: true, LastError: strings.Repeat("€", MaxErrorBytes/3)}
	if text := e.WithNotes().LastError; len(text) > MaxErrorBytes || !utf8.ValidString(text) {
		t.Errorf("a long error becomes %q", text)
	}
}
