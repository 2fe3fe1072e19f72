package outbox

import (
	"strings"
)

// This file keeps the send of one prompt from counting as proof that another has arrived.
//
// Many verifiers look for a prompt's text in its session. So a send waits while a prompt of its lane
// with the same text is being verified. It does not wait for a person. The other prompt then gets
// SameTextSent, and a verifier can no longer prove that it has arrived (OUT-19.4, OUT-19.5).

// IsUnresolved reports whether an entry may have reached the receiver, in which case a verifier may be asked about it.
func IsUnresolved(e Entry) bool {
	wasSent := e.Stage() == StatusVerifying || e.Stage() == StatusDelivering
	return e.Status != StatusUnreadable && (e.Unknown || wasSent)
}

// wouldPassFor reports whether a send of e could be taken for proof that other has arrived.
func wouldPassFor(e, other Entry) bool {
	return e.ID != other.ID && IsUnresolved(other) && !other.SameTextSent && strings.TrimSpace(e.Text) == strings.TrimSpace(other.Text)
}

// MarkSameTexts returns the entries in the lane that must be stored with SameTextSent set when e is sent.
func MarkSameTexts(e Entry, lane []Entry) (marked []Entry) {
	for _, other := range lane {
		if wouldPassFor(e, other) {
			other.SameTextSent = true
			marked = append(marked, other)
		}
	}
	return marked
}

// mayCompareTexts reports whether the route has a verifier that an equal text could mislead.
func (p Policy) mayCompareTexts() bool { return p.Verifiable && !p.VerifiesByID }

// BlockerOf returns the id of an entry in the lane that must be verified before e is sent, or "" if there is none.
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
