package outbox

// withNextAttemptNo returns a pending entry with AttemptNo set for its next send. Only a send that
// has certainly failed uses up its number; a send during an outage does not (OUT-13.1).
//
// Earlier releases also stored a transient failure in FailedNo. If Attempts counts no failure, the
// last number belongs to such a transient failure, and is used again.
func (e Entry) withNextAttemptNo() Entry {
	switch {
	case e.AttemptNo > e.FailedNo: // the last number is not used up
	case e.AttemptNo > 0 && e.Attempts == 0 && e.TransientFails > 0:
		e.FailedNo-- // frees the last number again
	default:
		e.AttemptNo++
	}
	return e
}

// Earlier queries the ledger, through ask, about the attempt numbers that an earlier release may
// have used up during an outage. The receiver may have admitted any of them (OUT-14.5). It makes no
// query if the entry's counts account for all of its numbers.
//
// It returns the first answer that speaks against another send, with its meaning: Delivered,
// PriorPending, or TransientOutcome if the query failed. If there is no such answer, the outcome is
// Definitive.
//
// Only the worker of package app/outbox needs this method. It stays exported because it was
// released.
func (e Entry) Earlier(ask func(attempt int) Answer) (Answer, Outcome) {
	usedUp := max(e.FailedNo, e.AttemptNo-1)
	failuresExplainAll := usedUp <= e.Attempts
	if e.TransientFails == 0 || failuresExplainAll {
		return Answer{}, Definitive
	}
	for attempt := max(1, e.AttemptNo-e.TransientFails-e.Attempts); attempt <= e.AttemptNo; attempt++ {
		switch answer := ask(attempt); {
		case answer.Failed:
			return answer, TransientOutcome
		case answer.admitted():
			return answer, Delivered
		case answer.undecided():
			return answer, PriorPending
		}
	}
	return Answer{}, Definitive
}
