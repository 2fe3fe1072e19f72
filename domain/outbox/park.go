package outbox

import "time"

// onParked parks an entry that is not in error. A send that is running continues.
func onParked(e Entry, reason string) (Entry, Effect, error) {
	switch e.Status {
	case StatusPending, StatusDelivering, StatusVerifying:
		e.ParkedFrom, e.ParkedError = e.Status, e.LastError
		e.Status, e.Reason = StatusParked, reason
		return e, Store, nil
	}
	return e, Store, WrongState
}

// onUnparked returns an entry to the status that it had before it was parked, and makes it due at
// once. An entry that was being sent is verified first.
func (p Policy) onUnparked(e Entry) (Entry, Effect, error) {
	if e.Status != StatusParked {
		return e, Store, WrongState
	}
	from := e.ParkedFrom
	e.Status, e.Reason = from, ""
	e.ParkedFrom, e.ParkedError = "", ""

	switch from {
	case StatusPending:
		setStage(&e, StatusPending, time.Time{})
	case StatusError: // parking has overwritten the reason, so it is derived from the counts
		e.Reason = p.inferErrorReason(e)
	default:
		if e.Sending() { // the send is still running, so keep its token and wait for its result
			e.Status = StatusVerifying
			break
		}
		if !e.Unknown { // it was being sent, so it may have arrived
			e.Unknown, e.VerifyAttempts = true, 0
		}
		setStage(&e, StatusVerifying, time.Time{})
	}
	return e, Store, nil
}

// inferErrorReason returns why an entry must have gone to error, judging by its counts.
func (p Policy) inferErrorReason(e Entry) string {
	reachedLimit := e.Attempts >= p.Config.MaxAttempts || e.TransientFails >= p.Config.MaxTransientFailures
	switch {
	case e.Unknown:
		return ReasonUnverifiable
	case e.foundReceiverUnavailable():
		return ReasonUnreachable
	case e.Attempts > 0 && !reachedLimit:
		return ReasonRefused // a sweep must not resume it
	}
	return ReasonFailed
}
