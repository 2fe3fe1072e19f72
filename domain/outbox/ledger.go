package outbox

import "strings"

// What the receiver's ledger can say about an attempt.
const (
	LedgerStateLedgered  = "LEDGER_STATE_LEDGERED"   // the receiver has the prompt and is still deciding
	LedgerStateAdmitted  = "LEDGER_STATE_ADMITTED"   // the receiver has accepted the prompt, as in the next three
	LedgerStatePromoted  = "LEDGER_STATE_PROMOTED"   //
	LedgerStateTurnEnded = "LEDGER_STATE_TURN_ENDED" //
	LedgerStateStalled   = "LEDGER_STATE_STALLED"    //
	LedgerStateFailed    = "LEDGER_STATE_FAILED"     // the receiver will never accept it
)

// Answer is the ledger's answer about one attempt: a state, or empty if the ledger has
// no record.
type Answer struct {
	State  string
	Failed bool // the ledger could not be asked
}

// Ledger has the answers about the attempts FailedNo and FailedNo + 1 of an entry.
type Ledger struct{ Last, Next Answer }

// state returns the state with its prefix, which a program may leave out.
func (a Answer) state() string {
	const prefix = "LEDGER_STATE_"
	if a.State == "" || strings.HasPrefix(a.State, prefix) {
		return a.State
	}
	return prefix + a.State
}

// Known reports whether the state is empty or one of the constants above.
func (a Answer) Known() bool { return a.noRecord() || a.undecided() || a.rejected() || a.admitted() }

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

// admitted reports whether the receiver has accepted one of the two attempts, also if
// the other one failed.
func (l Ledger) admitted() bool {
	return l.Last.admitted() || !l.Last.Failed && l.Next.admitted()
}

func (l Ledger) undecided() bool { return l.Last.undecided() || l.Next.undecided() }

// Indeterminate reports whether the ledger could not be asked about the attempt that
// matters.
func (l Ledger) Indeterminate() bool {
	return l.Last.Failed || !l.Last.admitted() && l.Next.Failed
}
