package outbox

import (
	"cmp"
	"time"
)

// Next applies an event to an entry at the time now. It returns the entry's new state and the effect that the worker
// must carry out. Any error is a [Refusal] and means that nothing changes. An unreadable entry rejects every event
// (OUT-12). Next does not change Version, which stores increment themselves.
//
// SameTextSent stays set for as long as an entry is unresolved. If a verifier that may compare text reports such an
// entry as delivered, the verdict is not trusted, and only a ledger or a person can resolve the entry.
func (p Policy) Next(e Entry, event Event, now time.Time) (Entry, Effect, error) {
	verified, _ := event.(Verified)
	mayHaveFoundOther := verified.Verdict == VerdictDelivered && e.SameTextSent && p.mayCompareTexts()
	if mayHaveFoundOther {
		verified.Verdict = VerdictInconclusive
		event = verified
		e.VerifyAttempts = p.Config.MaxVerifyAttempts // asking again would not help
	}

	next, effect, err := p.apply(e, event, now)
	next.SameTextSent = next.SameTextSent && IsUnresolved(next)
	return next, effect, err
}

// apply passes an event to its rule.
func (p Policy) apply(e Entry, event Event, now time.Time) (Entry, Effect, error) {
	if e.Status == StatusUnreadable {
		return e, Store, WrongState
	}

	switch ev := event.(type) {
	case StageOut:
		return p.onStageOut(e, ev, now)
	case Settled:
		return p.onSettled(e, ev, now)
	case Recovered:
		return p.onRecovered(e)
	case CheckBegun:
		return p.onCheckBegun(e, ev, now)
	case Verified:
		return p.onVerified(e, ev, now)
	case Retried:
		return p.onRetried(e, ev)
	case Swept:
		return p.onSwept(e, ev.Ledger)
	case Reached:
		return p.onReceiverReachable(e)
	case Hurried:
		return p.onHurried(e, now)
	case Parked:
		return onParked(e, ev.Reason)
	case Unparked:
		return p.onUnparked(e)
	}
	panic("outbox: no such event")
}

// setStage moves an entry to a status, ends its send and its wait for a turn, and sets when it is due. A parked
// entry stays parked, and gets the status when it is unparked.
func setStage(e *Entry, status string, due time.Time) {
	if e.Status == StatusParked {
		e.ParkedFrom = status
	} else {
		e.Status = status
	}
	if status != StatusDelivering {
		e.PriorSince = time.Time{}
	}
	e.SendToken = ""
	e.TurnWaitSince = time.Time{}
	e.NextAttemptAt = due
}

// setErrorReason records why an entry goes to error. A parked entry keeps the reason for which it
// was parked.
func setErrorReason(e *Entry, reason string) {
	if e.Status != StatusParked {
		e.Reason = reason
	}
}

// onStageOut marks a due entry as being sent.
func (p Policy) onStageOut(e Entry, ev StageOut, now time.Time) (Entry, Effect, error) {
	if !p.Config.Due(e, now) || p.mustVerifyFirst(e) {
		return e, Store, WrongState
	}
	if e.Status == StatusPending { // a repeated send keeps its number
		e = e.withNextAttemptNo()
		// An entry from a backup stays in doubt only if the receiver ignores duplicates. Otherwise
		// nothing can check it, and it is sent like a new one (see mustVerifyFirst).
		e.Unknown = e.Unknown && p.Idempotent
		e.LastAttemptAt = now // a verifier considers all sends since this time
		e.Receiver = ""
	}
	setStage(&e, StatusDelivering, time.Time{})
	e.SendToken, e.Deliverer, e.PeerID = ev.Token, ev.Deliverer, ev.PeerID
	return e.withReceiver(ev.Receiver), Store, nil
}

// onSettled records the outcome of a send. The result of a send that has lost its lease is refused
// as Late, unless it is a success that resolves an unknown outcome.
func (p Policy) onSettled(e Entry, ev Settled, now time.Time) (Entry, Effect, error) {
	sameAttempt := e.AttemptNo == ev.AttemptNo
	sendIsCurrent := sameAttempt && e.SendToken != "" && e.SendToken == ev.Token
	if !sendIsCurrent {
		outcomeUnknown := e.Unknown || e.Stage() == StatusVerifying
		if ev.Outcome == Delivered && sameAttempt && outcomeUnknown {
			return e, Finish, nil
		}
		return e, Store, Late
	}
	if ev.Outcome == Delivered {
		return e, Finish, nil
	}

	before := e
	e.LastError = ClipError(ev.Err)
	if ev.Outcome == PriorPending {
		return e.awaitPriorAttempt(now), Store, nil
	}
	minPause := min(ev.After, MaxRetryAfter)
	if e.Unknown { // this send repeated one with an unknown outcome, so only a success would prove anything
		return p.countInconclusive(before, e, minPause, ev.Ledger, now)
	}
	switch ev.Outcome {
	case UnknownOutcome:
		e.Unknown, e.VerifyAttempts = true, 0
		setStage(&e, StatusVerifying, now.Add(p.Config.VerifyDelay))
		return e, Store, nil
	case TransientOutcome:
		return p.countTransientFailure(before, e, ev.Try, minPause, ev.Ledger, now)
	}
	return p.countFailure(before, e, ev.Outcome == PointlessOutcome, minPause, ev.Ledger, now)
}

// countTransientFailure records a send that did not reach the receiver, and schedules the next one.
// If the receiver was still deciding about this attempt earlier, it may have admitted the entry
// since. The entry then stays in StatusDelivering, so that the same attempt is repeated. For before
// and e, see giveUp.
func (p Policy) countTransientFailure(before, e Entry, try Try, minPause time.Duration, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	attemptOpen := !e.PriorSince.IsZero()
	if try != EarlyTry {
		e.TransientFails++
	}
	hasUsedAllTries := try == RegularTry && e.TransientFails >= p.Config.MaxTransientFailures
	if hasUsedAllTries || try == LastTry {
		e.Unknown = attemptOpen
		setErrorReason(&e, ReasonUnreachable)
		return p.giveUp(before, e, ledger, now)
	}
	status := StatusPending
	if attemptOpen {
		status = StatusDelivering
	}
	wait := Backoff(p.Config.RetryBackoff, p.Config.MaxBackoff, e.TransientFails)
	setStage(&e, status, now.Add(max(wait, minPause)))
	return e, Store, nil
}

// awaitPriorAttempt schedules another check, because the receiver is still deciding about an
// earlier attempt.
func (e Entry) awaitPriorAttempt(now time.Time) Entry {
	if e.PriorSince.IsZero() {
		e.PriorSince = now
	}
	setStage(&e, StatusDelivering, now.Add(PriorDelay))
	return e
}

// countFailure records a send that has certainly failed. It schedules the next send, or gives up if
// the refusal is permanent or no attempts are left. For before and e, see giveUp.
func (p Policy) countFailure(before, e Entry, pointless bool, minPause time.Duration, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	e.Attempts++
	e.FailedNo, e.Unknown = e.AttemptNo, false
	switch {
	case pointless:
		setErrorReason(&e, ReasonRefused)
		return p.giveUp(before, e, ledger, now)
	case e.Attempts >= p.Config.MaxAttempts:
		setErrorReason(&e, ReasonFailed)
		return p.giveUp(before, e, ledger, now)
	}
	wait := Backoff(p.Config.RetryBackoff, p.Config.MaxBackoff, e.Attempts)
	setStage(&e, StatusPending, now.Add(max(wait, minPause)))
	return e, Store, nil
}

// countInconclusive records a verification that proved nothing. It schedules the next one, or gives
// up at MaxVerifyAttempts. For before and e, see giveUp.
func (p Policy) countInconclusive(before, e Entry, minPause time.Duration, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	e.VerifyAttempts = min(e.VerifyAttempts+1, p.Config.MaxVerifyAttempts)
	if e.VerifyAttempts == p.Config.MaxVerifyAttempts {
		setErrorReason(&e, ReasonUnverifiable)
		return p.giveUp(before, e, ledger, now)
	}
	wait := Backoff(p.Config.VerifyBackoff, p.Config.MaxVerifyBackoff, e.VerifyAttempts)
	status := StatusVerifying
	if e.fromBackup() {
		status = StatusPending
	}
	setStage(&e, status, now.Add(max(wait, minPause)))
	return e, Store, nil
}

// giveUp moves an entry to error. If the route has a ledger, the ledger is queried first. If it
// shows that the receiver has admitted the entry, the entry is finished instead. If the receiver is
// still deciding, the entry keeps waiting.
//
// e is the entry with the latest failure counted, and before is the entry without that failure. If
// the ledger shows that the send has not failed after all, giveUp continues from before.
func (p Policy) giveUp(before, e Entry, ledger *Ledger, now time.Time) (Entry, Effect, error) {
	if p.Ledgered {
		switch {
		case ledger == nil:
			return e, Probe, nil
		case ledger.admitted():
			return before, Finish, nil
		case ledger.undecided() && before.Sending() && !before.Unknown: // a send has just ended, so repeat it later
			before.LastError = e.LastError
			return before.awaitPriorAttempt(now), Store, nil
		case ledger.undecided(): // the outcome was being verified, so verify it again later
			before.LastError = e.LastError
			setStage(&before, StatusVerifying, now.Add(PriorDelay))
			return before, Store, nil
		}
	}
	setStage(&e, StatusError, time.Time{})
	return p.withNextCheck(e, now), Store, nil
}

// onRecovered handles a send whose worker has died. Its outcome is unknown, so it is verified.
func (p Policy) onRecovered(e Entry) (Entry, Effect, error) {
	switch {
	case !e.Sending():
		return e, Store, WrongState
	case e.Unknown: // a repeated send counts as a verification; only onVerified gives up, after querying the ledger
		e.VerifyAttempts = min(e.VerifyAttempts+1, p.Config.MaxVerifyAttempts)
	default:
		e.Unknown, e.VerifyAttempts = true, 0
	}
	e.LastError = "the worker was lost in the attempt that began at " + e.LastAttemptAt.UTC().Format(time.RFC3339)
	setStage(&e, StatusVerifying, time.Time{})
	return e, Store, nil
}

// receiverChangedText is the LastError of an entry whose route was changed to another receiver
// while the outcome of its last send was still unknown.
const receiverChangedText = "the last send went to another receiver, which may have the prompt; restore that route, or dismiss or resend the prompt"

// onVerified applies a verifier's answer to an entry that may or may not have been delivered. The
// entry is finished if the receiver has it, and may be sent again if the receiver lacks it.
func (p Policy) onVerified(e Entry, ev Verified, now time.Time) (Entry, Effect, error) {
	switch {
	case e.Sending():
		return e, Store, Busy
	case e.isGivenUpInDoubt():
		return p.onChecked(e, ev, now)
	case ev.Moved && e.Stage() == StatusDelivering: // the receiver that was deciding cannot be asked again
		e.Unknown, e.VerifyAttempts = true, 0
		setStage(&e, StatusVerifying, time.Time{})
	case !e.inDoubt():
		return e, Store, WrongState
	}
	if ev.Moved && (ev.NoVerifier || ev.Verdict == VerdictAbsent) {
		ev.Verdict, e.LastError = VerdictInconclusive, receiverChangedText
	}

	before := e
	switch {
	case ev.NoVerifier && e.fromBackup():
		return p.checkRestoredByLedger(e, ev.Ledger, now)
	case ev.NoVerifier:
		e.Unknown = true
		setErrorReason(&e, ReasonNoVerifier)
		return p.giveUp(before, e, ev.Ledger, now)
	case ev.Verdict == VerdictDelivered:
		return e, Finish, nil
	case ev.Verdict == VerdictAbsent && e.fromBackup():
		return e.asNeverSent(), Store, nil
	case ev.Verdict == VerdictAbsent:
		e.LastError = ClipError(cmp.Or(ev.Err, "the receiver does not have it"))
		return p.countFailure(before, e, false, 0, ev.Ledger, now)
	}
	if ev.Err != "" {
		e.LastError = ClipError(ev.Err)
	}
	return p.countInconclusive(before, e, 0, ev.Ledger, now)
}
