package outbox

import (
	"strings"
)

// This file keeps the send of one prompt from counting as proof that another has arrived.
//
// Many verifiers look for a prompt's text in its session. So a send waits while a prompt of its lane
// with the same text is being verified. It does not wait for a person. The other prompt then gets a
// note, and a verifier can no longer prove that it has arrived (OUT-19.4, OUT-19.5).

// SameTextNote begins the LastError of an unresolved entry whose text has been sent for another entry. It is
// stored, so its words must not change.
const SameTextNote = "another prompt with the same text was sent, so finding the text proves nothing"

// IsUnresolved reports whether the receiver may have an entry, so that a verifier may be asked about it.
func IsUnresolved(e Entry) bool {
	wasSent := e.Stage() == StatusVerifying || e.Stage() == StatusDelivering
	return e.Status != StatusUnreadable && (e.Unknown || wasSent)
}

// wouldPassFor reports whether a send of e could be taken for proof that other has arrived.
func wouldPassFor(e, other Entry) bool {
	return e.ID != other.ID && IsUnresolved(other) && !hasNote(other) && strings.TrimSpace(e.Text) == strings.TrimSpace(other.Text)
}

func hasNote(e Entry) bool { return strings.HasPrefix(e.LastError, SameTextNote) }

func withNote(e Entry) Entry {
	text := strings.TrimSuffix(SameTextNote+"; "+withoutNote(e).LastError, "; ")
	e.LastError = strings.ToValidUTF8(text[:min(len(text), MaxErrorBytes)], "")
	return e
}

func withoutNote(e Entry) Entry {
	if rest, ok := strings.CutPrefix(e.LastError, SameTextNote); ok {
		e.LastError = strings.TrimPrefix(rest, "; ")
	}
	return e
}

// SameTextNotes returns the entries of a lane that must be stored with the [SameTextNote] when e is sent.
func SameTextNotes(e Entry, lane []Entry) (noted []Entry) {
	for _, other := range lane {
		if wouldPassFor(e, other) {
			noted = append(noted, withNote(other))
		}
	}
	return noted
}

// mayCompareTexts reports whether the route has a verifier that an equal text could mislead.
func (p Policy) mayCompareTexts() bool { return p.Verifiable && !p.VerifiesByID }

// BlockerOf returns the id of an entry of the lane that must be verified before e is sent, or "".
func (p Policy) BlockerOf(e Entry, lane []Entry) string {
	for _, other := range lane {
		if p.awaitsVerifier(other) && wouldPassFor(e, other) {
			return other.ID
		}
	}
	return ""
}

// awaitsVerifier reports whether a verifier that may compare texts will be asked about an entry once
// that is due.
func (p Policy) awaitsVerifier(e Entry) bool {
	_, action := p.firstDue([]Entry{e}, OrderDue, e.NextAttemptAt)
	return p.mayCompareTexts() && action == Verify
}
