package outbox

import "time"

// Event is an input to [Policy.Next]: something that happens to an entry.
type Event interface{ event() }

// The event types.
type (
	// StageOut marks the start of a send. The entry must be due, and is usually pending. However, the send may also
	// repeat an attempt that was still pending at the receiver or, if the receiver ignores duplicates, an attempt with
	// an unknown outcome.
	//
	// Token must not be empty, even if there is only one worker, because it is what marks the entry as being sent.
	// Without it, the send's outcome is rejected as [Late], and the prompt is sent again.
	StageOut struct {
		Token     string // token of the lane's lease; required
		Deliverer string // kind of the deliverer
		PeerID    string // identifies this send at the receiver
		Receiver  string // the route's name for the receiver, such as its address; may be empty
	}
	// Settled marks the end of a send and carries its outcome.
	Settled struct {
		Token     string // token of the send's lease
		AttemptNo int    // number of the send
		Try       Try    // what [Policy.NextTry] returned before the send
		Outcome   Outcome
		Err       string        // the deliverer's error
		After     time.Duration // delay requested by the receiver
		Ledger    *Ledger       // initially nil; set when the event is reapplied after a Probe effect
	}
	// Recovered reports that a send was interrupted because its worker died.
	Recovered struct{}
	// CheckBegun marks the start of a check on an entry in error, as chosen by [Policy.ChooseCheck]. The check ends
	// with Verified or, if it is a send that succeeded, with Settled.
	CheckBegun struct {
		Deliverer string // kind of the deliverer; empty if the check is not a send
		Receiver  string // as in StageOut; also empty if the check is not a send
	}
	// Verified marks the end of a verification or a check, or reports that the route has no verifier.
	Verified struct {
		Verdict    Verdict
		Err        string
		NoVerifier bool // there is no verifier, and Verdict has no meaning
		// Moved indicates that the route's receiver has changed since the last send, so VerdictAbsent from the new
		// receiver proves nothing. See [ReceiverChanged].
		Moved  bool
		Ledger *Ledger // as in Settled
	}
	// Retried is a person's request to retry an entry that is in error. Unless Resend is set, the request is rejected
	// with NeedsConfirmation if the outcome is unknown and nothing can verify it.
	Retried struct {
		Resend bool // send it even if its outcome is unknown
	}
	// Swept carries the ledger's answers about an entry in error. It is produced by a sweep, which reexamines such
	// entries, either periodically in a worker or on request.
	Swept struct{ Ledger Ledger }
	// Reached asks for an entry in error to be verified again. A sweep produces it when its caller reports that the
	// receiver is reachable.
	Reached struct{}
	// Hurried ends the backoff of an entry whose receiver was unavailable. A sweep produces it when its caller reports
	// that the receiver is back.
	Hurried struct{}
	// Parked reports that a person has parked the entry's workspace.
	Parked struct{ Reason string }
	// Unparked reports that a person has unparked the entry's workspace.
	Unparked struct{}
)

func (StageOut) event()   {}
func (Settled) event()    {}
func (Recovered) event()  {}
func (CheckBegun) event() {}
func (Verified) event()   {}
func (Retried) event()    {}
func (Swept) event()      {}
func (Reached) event()    {}
func (Hurried) event()    {}
func (Parked) event()     {}
func (Unparked) event()   {}

// Effect is what the worker must do after a transition.
type Effect uint8

// The values of Effect. For Probe, the worker queries the ledger about two attempts, numbered FailedNo and FailedNo + 1
// in the returned entry. It then applies the same event to the stored entry again, with the answers in the event's
// Ledger field.
const (
	Store  Effect = iota // store the entry
	Probe                // store nothing yet, and query the ledger
	Finish               // delete the entry and store a delivered record in the same commit, then run the delivered hook
)

// Refusal is the error returned by [Policy.Next]. It explains why an event does not apply to an entry.
type Refusal uint8 //nolint:errname // a set of reasons, not a kind of failure

// The values of Refusal.
//
//nolint:errname // they are values of Refusal
const (
	WrongState        Refusal = iota + 1 // the event is not valid for the entry's status
	Busy                                 // the entry is being sent
	Late                                 // the result belongs to an earlier send
	NeedsConfirmation                    // the outcome is unknown, nothing can verify it, and no resend was confirmed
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

// Policy holds everything other than the entry that a transition depends on: the configuration and the capabilities of
// the entry's route.
type Policy struct {
	Config     Config // with all defaults filled in
	Verifiable bool   // there is a verifier
	Ledgered   bool   // there is a ledger
	Idempotent bool   // the receiver ignores entries that it already has
	// VerifiesByID indicates that the verifier looks for a prompt's id, so that it cannot be misled by another prompt
	// with the same text.
	VerifiesByID bool
}
