package outbox

import "time"

// onRetried moves an entry out of error, because a person wants it.
func (p Policy) onRetried(e Entry, ev Retried) (Entry, Effect, error) {
	if e.Status != StatusError {
		return e, Store, WrongState
	}
	resolvable := p.Verifiable || p.Idempotent
	if e.Unknown && !ev.Resend && !resolvable && ev.Ask {
		return e, Store, NeedsConfirmation
	}
	verify := e.Unknown && !ev.Resend && resolvable
	e.Attempts, e.VerifyAttempts, e.TransientFails = 0, 0, 0
	e.LastError, e.Reason = "", ""
	if verify {
		setStage(&e, StatusVerifying, time.Time{})
		return e, Store, nil
	}
	if e.Unknown { // the person has decided that the last send counts as failed
		e.Unknown, e.FailedNo = false, e.AttemptNo
	}
	setStage(&e, StatusPending, time.Time{})
	return e, Store, nil
}

// onReached verifies an entry again after the receiver could not be reached.
func (p Policy) onReached(e Entry) (Entry, Effect, error) {
	if e.Status != StatusError || !e.Unknown || !p.Verifiable && !p.Idempotent {
		return e, Store, WrongState
	}
	e.VerifyAttempts, e.Reason = 0, ""
	setStage(&e, StatusVerifying, time.Time{})
	return e, Store, nil
}

// asNeverSent returns a restored entry that the receiver does not have. No send has
// failed.
func (e Entry) asNeverSent() Entry {
	e.Unknown, e.VerifyAttempts = false, 0
	setStage(&e, StatusPending, time.Time{})
	return e
}

// checkRestoredByLedger asks the ledger about a restored entry if there is no verifier.
func (p Policy) checkRestoredByLedger(e Entry, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	switch {
	case ledger == nil:
		return e, Probe, nil
	case ledger.admitted():
		return e, Finish, nil
	case (ledger.Last.noRecord() || ledger.Last.rejected()) && (ledger.Next.noRecord() || ledger.Next.rejected()):
		return e.asNeverSent(), Store, nil
	}
	return p.countInconclusive(e, e, PriorDelay, ledger, now) // the receiver is still deciding, or the ledger could not be asked
}

// onSwept applies the ledger's answer to an entry in error. WrongState means that nothing
// changes.
func (p Policy) onSwept(e Entry, ledger Ledger) (Entry, Effect, error) {
	before := e
	switch {
	case e.Status != StatusError || ledger.Last.Failed:
		return e, Store, WrongState
	case ledger.admitted():
		return e, Finish, nil
	case e.Reason == ReasonRefused:
		return e, Store, WrongState
	case e.Unknown, !ledger.Last.rejected() && !ledger.Last.noRecord(), !ledger.Next.rejected() && !ledger.Next.noRecord():
		return e, Store, WrongState // the ledger could not be asked, the receiver is still deciding, or the state is unknown
	case ledger.Next.rejected():
		e.Attempts++
		e.FailedNo = e.AttemptNo
	}
	if e.Attempts >= p.Config.MaxAttempts {
		return before, Store, WrongState
	}
	e.TransientFails, e.Reason = 0, ""
	setStage(&e, StatusPending, time.Time{})
	return e, Store, nil
}
