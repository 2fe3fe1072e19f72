package outbox

import "time"

// retried moves an entry out of error, because a person wants it.
func (p Policy) retried(e Entry, ev Retried) (Entry, Effect, error) {
	if e.Status != StatusError {
		return e, Store, WrongState
	}
	findable := p.Verifiable || p.Idempotent
	if e.Unknown && !ev.Resend && !findable && ev.Ask {
		return e, Store, NeedsConfirmation
	}
	verify := e.Unknown && !ev.Resend && findable
	e.Attempts, e.VerifyAttempts, e.TransientFails = 0, 0, 0
	e.LastError, e.Reason = "", ""
	if verify {
		enter(&e, StatusVerifying, time.Time{})
		return e, Store, nil
	}
	if e.Unknown { // the person has decided that the last send counts as failed
		e.Unknown, e.FailedNo = false, e.AttemptNo
	}
	enter(&e, StatusPending, time.Time{})
	return e, Store, nil
}

// reached verifies an entry again after the receiver could not be reached.
func (p Policy) reached(e Entry) (Entry, Effect, error) {
	if e.Status != StatusError || !e.Unknown || !p.Verifiable && !p.Idempotent {
		return e, Store, WrongState
	}
	e.VerifyAttempts, e.Reason = 0, ""
	enter(&e, StatusVerifying, time.Time{})
	return e, Store, nil
}

// neverSent returns a restored entry that the receiver does not have. No send has
// failed.
func (e Entry) neverSent() Entry {
	e.Unknown, e.VerifyAttempts = false, 0
	enter(&e, StatusPending, time.Time{})
	return e
}

// askedLedger asks the ledger about a restored entry if there is no verifier.
func (p Policy) askedLedger(e Entry, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	switch {
	case ledger == nil:
		return e, Probe, nil
	case ledger.completes():
		return e, Finish, nil
	case (ledger.Last.none() || ledger.Last.failed()) && (ledger.Next.none() || ledger.Next.failed()):
		return e.neverSent(), Store, nil
	}
	return p.pass(e, e, PriorDelay, ledger, now) // the receiver is still deciding, or the ledger could not be asked
}

// swept applies the ledger's answer to an entry in error. WrongState means that nothing
// changes.
func (p Policy) swept(e Entry, ledger Ledger) (Entry, Effect, error) {
	before := e
	switch {
	case e.Status != StatusError || ledger.Last.Failed:
		return e, Store, WrongState
	case ledger.completes():
		return e, Finish, nil
	case e.Reason == ReasonRefused:
		return e, Store, WrongState
	case e.Unknown, !ledger.Last.failed() && !ledger.Last.none(), !ledger.Next.failed() && !ledger.Next.none():
		return e, Store, WrongState // the ledger could not be asked, the receiver is still deciding, or the state is unknown
	case ledger.Next.failed():
		e.Attempts++
		e.FailedNo = e.AttemptNo
	}
	if e.Attempts >= p.Config.MaxAttempts {
		return before, Store, WrongState
	}
	e.TransientFails, e.Reason = 0, ""
	enter(&e, StatusPending, time.Time{})
	return e, Store, nil
}
