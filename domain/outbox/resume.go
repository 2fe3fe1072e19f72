package outbox

import "time"

// onRetried moves an entry out of error at a person's request, and resets its counts. An unknown
// outcome is verified first, unless the person asks to resend. If nothing can verify it, only
// such a request is accepted.
func (p Policy) onRetried(e Entry, ev Retried) (Entry, Effect, error) {
	if e.Status != StatusError {
		return e, Store, WrongState
	}
	mustResolve := e.Unknown && !ev.Resend
	if mustResolve && !p.workerMayResolve(e) {
		return e, Store, NeedsConfirmation
	}

	e.Attempts, e.VerifyAttempts, e.TransientFails = 0, 0, 0
	e.LastError, e.Reason = "", ""
	if mustResolve {
		setStage(&e, StatusVerifying, time.Time{})
		return e, Store, nil
	}
	if e.Unknown { // the person has decided that the last send counts as failed
		e.Unknown, e.FailedNo = false, e.AttemptNo
	}
	setStage(&e, StatusPending, time.Time{})
	return e, Store, nil
}

// canResolveUnknown reports whether an unknown outcome can be resolved without the risk of a
// duplicate: by a verifier, or by a resend to a receiver that ignores duplicates.
func (p Policy) canResolveUnknown() bool { return p.Verifiable || p.Idempotent }

// workerMayResolve reports whether a worker may be able to resolve the unknown outcome of an entry in error.
// It may have a verifier that this process lacks. So it gets the entry, unless it has reported that it has none.
func (p Policy) workerMayResolve(e Entry) bool {
	return p.canResolveUnknown() || e.Reason != ReasonNoVerifier
}

// onReceiverReachable restarts the verification of an entry in error with an unknown outcome, now that its
// receiver is reachable again.
func (p Policy) onReceiverReachable(e Entry) (Entry, Effect, error) {
	if !e.isGivenUpInDoubt() || !p.workerMayResolve(e) {
		return e, Store, WrongState
	}
	return p.asVerifying(e), Store, nil
}

// asVerifying returns an entry in error with all its verifications ahead of it.
func (p Policy) asVerifying(e Entry) Entry {
	// A count at the limit is lowered by one, so that another outage does not exceed it (OUT-13.7).
	// It is never lowered further, because [Entry.Earlier] needs it to find the attempts of an older
	// release.
	if e.TransientFails == p.Config.MaxTransientFailures {
		e.TransientFails--
	}
	e.VerifyAttempts, e.Reason = 0, ""
	setStage(&e, StatusVerifying, time.Time{})
	return e
}

// asNeverSent turns an entry from a restored backup into an ordinary pending entry. Call it once it
// is certain that the receiver does not have the entry. No failed attempt is counted.
func (e Entry) asNeverSent() Entry {
	e.Unknown, e.VerifyAttempts = false, 0
	setStage(&e, StatusPending, time.Time{})
	return e
}

// checkRestoredByLedger uses the ledger to find out whether an entry from a backup has been
// delivered. It is for routes without a verifier.
func (p Policy) checkRestoredByLedger(e Entry, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	switch {
	case ledger == nil:
		return e, Probe, nil
	case ledger.admitted():
		return e, Finish, nil
	case ledger.notDelivered():
		return e.asNeverSent(), Store, nil
	}
	return p.countInconclusive(e, e, PriorDelay, ledger, now) // the receiver is still deciding, or the query failed
}

// onSwept applies the ledger's answers to an entry in error. The entry is finished if the receiver
// has admitted it. It becomes pending again if it certainly did not arrive and has attempts left.
// Otherwise the error is WrongState, and nothing changes.
func (p Policy) onSwept(e Entry, ledger Ledger) (Entry, Effect, error) {
	before := e
	switch {
	case e.Status != StatusError || ledger.Last.Failed:
		return e, Store, WrongState
	case ledger.admitted():
		return e, Finish, nil
	case e.Reason == ReasonRefused:
		return e, Store, WrongState
	case e.Unknown || !ledger.notDelivered():
		return e, Store, WrongState // the query failed, the receiver is still deciding, or the state is unknown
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
