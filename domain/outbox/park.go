package outbox

import "time"

// onParked parks an entry. A send that is running continues.
func onParked(e Entry, reason string) (Entry, Effect, error) {
	switch e.Status {
	case StatusPending, StatusDelivering, StatusVerifying:
		e.ParkedFrom, e.ParkedError = e.Status, e.LastError
		e.Status, e.Reason = StatusParked, reason
		return e, Store, nil
	}
	return e, Store, WrongState
}

// onUnparked returns an entry to its earlier status. It is due at once.
func (p Policy) onUnparked(e Entry) (Entry, Effect, error) {
	if e.Status != StatusParked {
		return e, Store, WrongState
	}
	from := e.ParkedFrom
	e.Status, e.Reason, e.ParkedFrom, e.ParkedError = from, "", "", ""
	switch from {
	case StatusPending:
		setStage(&e, StatusPending, time.Time{})
	case StatusError: // its reason was replaced by that of the park
		e.Reason = ReasonFailed
		if e.Unknown {
			e.Reason = ReasonUnverifiable
		} else if e.Attempts > 0 && e.Attempts < p.Config.MaxAttempts && e.TransientFails < p.Config.MaxTransientFailures {
			e.Reason = ReasonRefused // no limit was reached, and a sweep must leave it alone
		}
	default:
		if e.Sending() { // the result of the send says more than a verification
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
