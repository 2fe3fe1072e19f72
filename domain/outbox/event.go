package outbox

import "time"

// Event is something that happens to an entry.
type Event interface{ event() }

// The events.
type (
	// StageOut is the start of a send. The entry is pending and due, or the receiver
	// was deciding about an earlier attempt. For an idempotent receiver, the outcome
	// may also be unknown.
	StageOut struct {
		Token     string // of the lane's lease
		Deliverer string // kind of the deliverer
		PeerID    string // name of this send at the receiver
	}
	// Settled is the end of a send.
	Settled struct {
		Token     string // of the send's lease
		AttemptNo int    // number of the send
		Outcome   Outcome
		Err       string        // the deliverer's error
		After     time.Duration // pause that the receiver has asked for
		Ledger    *Ledger       // the answer to Probe
	}
	// Recovered says that the worker of a send has died.
	Recovered struct{}
	// Verified is the end of a verification. It also says if nothing can verify the
	// entry.
	Verified struct {
		Verdict    Verdict
		Err        string
		NoVerifier bool // there is no verifier, and Verdict has no meaning
		// Moved says that the last send went to another receiver, so VerdictAbsent proves nothing.
		// Only the worker of package app/outbox needs it. It stays exported because it was released.
		Moved  bool
		Ledger *Ledger
	}
	// Retried says that a person wants an entry in error to be sent.
	Retried struct {
		Resend bool // also if its outcome is unknown
		Ask    bool // refuse if the outcome is unknown and nothing can verify it
	}
	// Swept has the ledger's answer about an entry in error.
	Swept struct{ Ledger Ledger }
	// Reached says that the receiver can be reached again.
	Reached struct{}
	// Parked says that a person parks the workspace.
	Parked struct{ Reason string }
	// Unparked says that a person unparks the workspace.
	Unparked struct{}
)

func (StageOut) event()  {}
func (Settled) event()   {}
func (Recovered) event() {}
func (Verified) event()  {}
func (Retried) event()   {}
func (Swept) event()     {}
func (Reached) event()   {}
func (Parked) event()    {}
func (Unparked) event()  {}

// Effect is what the worker must do after a transition.
type Effect uint8

// The values of Effect. For Probe, the worker asks the ledger about the attempts FailedNo
// and FailedNo + 1 of the returned entry, and repeats the event with the answer.
const (
	Store  Effect = iota // store the entry
	Probe                // change nothing, and ask the ledger
	Finish               // delete the entry and store a delivered record in the same commit, then run the delivered hook
)

// Refusal says why an event changes nothing.
type Refusal uint8 //nolint:errname // a set of reasons, not a kind of failure

// The values of Refusal.
//
//nolint:errname // they are values of Refusal
const (
	WrongState        Refusal = iota + 1 // the event does not fit the entry's status
	Busy                                 // the entry is being sent
	Late                                 // the result belongs to an earlier send
	NeedsConfirmation                    // the outcome is unknown, nothing can verify it, and the person has not confirmed to send again
)

func (r Refusal) Error() string {
	switch r {
	case WrongState:
		return "the entry is in another state"
	case Busy:
		return "the entry is being sent"
	case Late:
		return "the outcome came too late"
	case NeedsConfirmation:
		return "it is unknown whether the last send arrived"
	}
	return "refused"
}

// Policy has what transitions depend on besides the entry.
type Policy struct {
	Config     Config // with all defaults filled in
	Verifiable bool   // there is a verifier
	Ledgered   bool   // there is a ledger
	Idempotent bool   // the receiver ignores entries that it already has
}
