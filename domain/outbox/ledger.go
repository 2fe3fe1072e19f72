package outbox

import "strings"

// The states that a receiver's ledger can report for an attempt.
const (
	LedgerStateLedgered  = "LEDGER_STATE_LEDGERED"   // the receiver has the prompt but has not decided yet
	LedgerStateAdmitted  = "LEDGER_STATE_ADMITTED"   // the receiver has accepted the prompt
	LedgerStatePromoted  = "LEDGER_STATE_PROMOTED"   // counts as admitted
	LedgerStateTurnEnded = "LEDGER_STATE_TURN_ENDED" // counts as admitted
	LedgerStateStalled   = "LEDGER_STATE_STALLED"    // counts as admitted
	LedgerStateFailed    = "LEDGER_STATE_FAILED"     // the receiver will never accept it
)

// Answer is the ledger's response about one attempt.
type Answer struct {
	State  string // one of the LedgerState constants, or empty if the ledger has no record
	Failed bool   // the query itself failed
}

// Ledger holds the ledger's answers about two attempts of an entry. Last refers to attempt number Entry.FailedNo, and
// Next refers to the attempt after it.
type Ledger struct{ Last, Next Answer }

// state returns State with the prefix LEDGER_STATE_, which a ledger may leave out.
func (a Answer) state() string {
	const prefix = "LEDGER_STATE_"
	if a.State == "" || strings.HasPrefix(a.State, prefix) {
		return a.State
	}
	return prefix + a.State
}

// Known reports whether the query succeeded and returned either an empty state or one of the LedgerState constants.
func (a Answer) Known() bool { return a.notDelivered() || a.undecided() || a.admitted() }

// notDelivered reports whether the receiver certainly does not have the attempt.
func (a Answer) notDelivered() bool { return a.noRecord() || a.rejected() }

// admitted reports whether the receiver has accepted the attempt.
func (a Answer) admitted() bool {
	switch a.state() {
	case LedgerStateAdmitted, LedgerStatePromoted, LedgerStateTurnEnded, LedgerStateStalled:
		return !a.Failed
	}
	return false
}

func (a Answer) undecided() bool { return !a.Failed && a.state() == LedgerStateLedgered }
func (a Answer) noRecord() bool  { return !a.Failed && a.State == "" }
func (a Answer) rejected() bool  { return !a.Failed && a.state() == LedgerStateFailed }

// admitted reports whether the receiver has accepted one of the two attempts, even if it has
// rejected the other. It is false if the query about Last has failed.
func (l Ledger) admitted() bool {
	return l.Last.admitted() || !l.Last.Failed && l.Next.admitted()
}

// notDelivered reports whether the receiver certainly has neither of the two attempts.
func (l Ledger) notDelivered() bool { return l.Last.notDelivered() && l.Next.notDelivered() }

// undecided reports whether the receiver is still deciding about one of the two attempts.
func (l Ledger) undecided() bool { return l.Last.undecided() || l.Next.undecided() }

// Indeterminate reports whether a failed query leaves it uncertain whether the receiver has the entry. A failed query
// about Next does not matter if Last was admitted.
func (l Ledger) Indeterminate() bool {
	return l.Last.Failed || !l.Last.admitted() && l.Next.Failed
}
